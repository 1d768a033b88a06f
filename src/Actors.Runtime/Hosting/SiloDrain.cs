using Actors.Cluster;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Hosting;

/// <summary>
/// Keeps a stopping silo and its background services running until its jobs and steps have ended, and knows which silos can take over.
/// It is the last hosted service of Actors, so the host stops it first.
/// </summary>
internal sealed partial class SiloDrain(
    HostShutdown shutdown,
    SiloCalls<ISiloDrainService> silos,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    ILogger<SiloDrain> logger)
    : PeriodicService("ask which other silos stop", TimeProvider.System, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private volatile HashSet<SiloAddress> _stopping = [];
    private volatile bool _isClosed;
    private int _waiters;

    internal HostShutdown Shutdown => shutdown;

    /// <summary>Whether it is too late even for a step that a caller waits for.</summary>
    internal bool IsClosed => _isClosed || shutdown.Signalled.IsCancellationRequested;

    /// <summary>Whether a caller waits for the end of any saga on this silo.</summary>
    internal bool HasWaiters => Volatile.Read(ref _waiters) > 0;

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await shutdown.WaitForWorkAsync(cancellationToken).ConfigureAwait(false);
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits for the steps that have begun for a caller since <see cref="StopAsync"/>, and lets no other begin.</summary>
    internal Task CloseAsync(CancellationToken cancellationToken)
    {
        _isClosed = true;
        return shutdown.WaitForWorkAsync(cancellationToken);
    }

    internal void CountWaiters(int change) => Interlocked.Add(ref _waiters, change);

    /// <summary>Returns one of the other silos that do not stop, or null.</summary>
    internal SiloAddress? FindSuccessor()
    {
        var stopping = _stopping;
        var others = Others().Where(silo => !stopping.Contains(silo)).ToList();
        return others.Count == 0 ? null : others[Random.Shared.Next(others.Count)];
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.WhenAny(Task.Delay(Timeout.Infinite, shutdown.Begun), Task.Delay(Timeout.Infinite, stoppingToken)).ConfigureAwait(false);
        await RepeatAsync(AskOthersAsync, Period, stoppingToken).ConfigureAwait(false);
    }

    private IEnumerable<SiloAddress> Others() => membership.CurrentSnapshot.Members.Values
        .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(local.SiloAddress))
        .Select(member => member.SiloAddress);

    private async Task AskOthersAsync(CancellationToken stopping)
    {
        var others = Others().ToList();
        var stops = await Task.WhenAll(others.Select(silo => StopsAsync(silo, stopping))).ConfigureAwait(false);
        _stopping = [.. others.Where((_, index) => stops[index])];
        if (FindSuccessor() is null) shutdown.NoteNoSuccessor();
    }

    private async Task<bool> StopsAsync(SiloAddress silo, CancellationToken stopping)
    {
        try
        {
            var reply = await silos.AskAsync([silo], service => service.IsStoppingAsync(), stopping).ConfigureAwait(false);
            return reply.Answers is [true];
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            // A silo that cannot tell takes work until it leaves the cluster.
            LogNoAnswer(exception, silo);
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The silo {Silo} cannot tell whether it stops.")]
    private partial void LogNoAnswer(Exception exception, SiloAddress silo);
}

/// <summary>Tells whether this silo has begun to stop. The membership table says so only when its work has ended.</summary>
[Alias("Actors.Hosting.ISiloDrainService")]
internal interface ISiloDrainService : IGrainService
{
    [Alias("IsStopping")]
    Task<bool> IsStoppingAsync();
}

/// <inheritdoc cref="ISiloDrainService"/>
internal sealed class SiloDrainService(GrainId id, Silo silo, ILoggerFactory loggers, HostShutdown shutdown)
    : GrainService(id, silo, loggers), ISiloDrainService
{
    public Task<bool> IsStoppingAsync() => Task.FromResult(shutdown.HasBegun);
}
