using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors;

/// <summary>Publishes a new key at the start and every hour, and forgets keys of others that have ended.</summary>
internal sealed partial class ServiceKeyRotation(ServiceTokens tokens, ServiceDirectory directory, TimeProvider time, ILogger<ServiceKeyRotation> logger)
    : PeriodicService("update the keys of services", time, logger)
{
    private static readonly TimeSpan RotationInterval = TimeSpan.FromHours(1);

    /// <summary>Longer than the interval, so that there is time to reach Actors again.</summary>
    private static readonly TimeSpan KeyLifetime = TimeSpan.FromHours(3);

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private long? _rotatedAt;
    private long _triedAt;
    private bool _hasFailed;

    /// <summary>The application starts when others can check its tokens, or if Actors does not respond.</summary>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await UpdateAsync(cancellationToken).ConfigureAwait(false);
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => RepeatAsync(UpdateAsync, RetryInterval, stoppingToken, waitsFirst: true);

    private async Task UpdateAsync(CancellationToken cancellationToken)
    {
        if (_rotatedAt is not null && Time.GetElapsedTime(_triedAt) < RefreshInterval) return;
        _triedAt = Time.GetTimestamp();
        try
        {
            if (_rotatedAt is null || Time.GetElapsedTime(_rotatedAt.Value) >= RotationInterval)
            {
                await tokens.RotateAsync(KeyLifetime, cancellationToken).ConfigureAwait(false);
                _rotatedAt = Time.GetTimestamp();
            }

            await directory.RefreshAsync(cancellationToken).ConfigureAwait(false);
            _hasFailed = false;
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or OperationCanceledException)
        {
            // Once per outage.
            if (!_hasFailed && !cancellationToken.IsCancellationRequested) LogOutage(Logger, exception.GetBaseException().Message);
            _hasFailed = true;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The keys of services cannot be published and read: {Cause} This is retried. Until then, only known keys are accepted.")]
    private static partial void LogOutage(ILogger logger, string cause);
}
