using Actors.Hosting;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Clustering;

/// <summary>
/// Retries until a silo responds. Meanwhile the process is alive but not ready. Throws for errors that a retry cannot fix.
/// </summary>
internal sealed partial class SiloRetryFilter(
    IOptions<ClusteringOptions> options, ILogger<SiloRetryFilter> logger, TimeProvider time, PostgresMembership? postgres = null) : IClientConnectionRetryFilter
{
    private bool _isReported;

    /// <summary>Says why a client waits, and what to check.</summary>
    internal static string NoSilo(string clusterId)
        => $"No silo of the cluster '{clusterId}' responds, or none has working storage. Check that the silos are running, "
            + "and that this process has the same Actors:ClusterId and the same Redis or PostgreSQL connection string as they have.";

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        if (Explain(exception) is { } definite) throw new ActorsSetupException(definite, exception);
        if (!_isReported) LogWaiting(NoSilo(options.Value.ClusterId), exception.GetBaseException().Message);
        _isReported = true;
        await Task.Delay(TimeSpan.FromMilliseconds(500), time, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private string? Explain(Exception exception)
    {
        var clustering = options.Value;
        if (clustering.Provider == ClusteringProvider.Redis) return RedisFaults.Explain(exception, RedisAddress.Place(clustering.Redis!));
        return IsTransientInPostgres(exception) ? null : postgres?.Explain(exception);
    }

    private static bool IsTransientInPostgres(Exception? exception) => exception switch
    {
        null => false,
        PostgresException refused => PostgresFaults.IsTransient(refused),
        _ => IsTransientInPostgres(exception.InnerException),
    };

    [LoggerMessage(Level = LogLevel.Warning, Message = "The client is waiting for its cluster. {Reason} The error is: {Error}")]
    private partial void LogWaiting(string reason, string error);
}
