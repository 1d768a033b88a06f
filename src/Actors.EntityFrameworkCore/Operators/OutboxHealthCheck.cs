using Actors.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Actors.EntityFrameworkCore;

/// <summary>Healthy if no message has failed, and none has waited for long.</summary>
internal sealed class OutboxHealthCheck(IOutboxShards shards, IStorePause? pause, TimeProvider time) : IHealthCheck
{
    private const int NamedMax = 10;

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
            return new HealthCheckResult(unwell, TableFaults.Explain(exception), exception);
        }

        var census = status.Census ?? OutboxCensus.Sum([]);
        var age = census.AgeAt(time.GetUtcNow());
        var data = new Dictionary<string, object> { ["pending"] = census.Pending, ["failed"] = census.Failed };
        var unreadable = shards.Unreadable;
        if (unreadable.Count > 0)
        {
            var named = string.Join(", ", unreadable.Take(NamedMax));
            var more = unreadable.Count > NamedMax ? $", and {unreadable.Count - NamedMax} more" : "";
            return new HealthCheckResult(unwell, $"The outbox cannot read {named}{more}. The log says why.", data: data);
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
