using Actors.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Actors.EntityFrameworkCore;

/// <summary>Healthy if no message has failed, and none has waited for long.</summary>
internal sealed class OutboxHealthCheck(IOutboxShards shards, IStorePause? pause, TimeProvider time) : IHealthCheck
{
    internal const string Unusable = "The table actors_outbox cannot be used, so no messages are delivered. "
        + "If it does not exist, add a migration and apply it. Otherwise check the database.";

    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var unwell = context.Registration.FailureStatus;
        OutboxStatus status;
        try
        {
            status = await shards.CheckAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            return new HealthCheckResult(unwell, Unusable, exception);
        }

        var census = status.Census ?? OutboxCensus.Sum([]);
        var age = census.AgeAt(time.GetUtcNow());
        var data = new Dictionary<string, object> { ["pending"] = census.Pending, ["failed"] = census.Failed };
        if (status.Unreachable > 0)
        {
            var unreachable = $"The outbox cannot read {status.Unreachable} of the tenants' databases. The log says which, and why.";
            return new HealthCheckResult(unwell, unreachable, data: data);
        }

        if (census.Failed > 0)
        {
            var failed = $"{census.Failed} of the outbox's messages have failed. "
                + "The console and 'actors outbox list' say why. Retry or drop them.";
            return new HealthCheckResult(unwell, failed, data: data);
        }

        if (pause is { IsPaused: true })
        {
            return new HealthCheckResult(unwell, "The store is paused. The outbox's messages wait for 'actors store resume'.", data: data);
        }

        return age > AgeMax
            ? new HealthCheckResult(unwell, $"The oldest message of the outbox has waited for {(long)age.TotalSeconds} s.", data: data)
            : HealthCheckResult.Healthy("The outbox delivers its messages.", data);
    }
}
