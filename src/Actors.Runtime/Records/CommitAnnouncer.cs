using System.Collections.Immutable;
using System.Threading.Channels;
using Actors.Cluster;
using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Runtime.Services;
using Orleans.Services;

namespace Actors.Records;

/// <summary>Tells the <see cref="CommitWitness"/> of every silo of this silo's commits. Nothing waits for that or repeats it.</summary>
internal sealed class CommitAnnouncer(CommitWitness own, IServiceProvider services, OtherSilos silos, ILogger<CommitAnnouncer> logger)
    : PeriodicService("tell the other silos of renewed leases", TimeProvider.System, logger)
{
    private const int BatchMax = 1000;

    // However many leases are renewed, a silo gets at most 50 messages a second from this one.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Channel<CommitNotice> _unsent = Channel.CreateBounded<CommitNotice>(
        new BoundedChannelOptions(CommitWitness.RecordsMax) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });

    protected override LogLevel FailureLevel => LogLevel.Debug;

    private Witnesses Others => field ??= new Witnesses(services);

    /// <summary>Call this only after the store has confirmed the commit.</summary>
    internal void Announce(CommitNotice notice)
    {
        own.Hear(notice);
        _unsent.Writer.TryWrite(notice);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await TryAsync(SendAsync, stoppingToken).ConfigureAwait(false);
            await Task.Delay(Pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task SendAsync(CancellationToken stopping)
    {
        await _unsent.Reader.WaitToReadAsync(stopping).ConfigureAwait(false);
        var batch = ImmutableArray.CreateBuilder<CommitNotice>();
        while (batch.Count < BatchMax && _unsent.Reader.TryRead(out var notice)) batch.Add(notice);
        var notices = batch.DrainToImmutable();
        await Task.WhenAll(silos.ListActive().Select(silo => Others.Of(silo).HearAsync(notices))).ConfigureAwait(false);
    }

    private sealed class Witnesses(IServiceProvider services) : GrainServiceClient<ICommitWitnessService>(services)
    {
        internal ICommitWitnessService Of(SiloAddress silo) => GetGrainService(silo);
    }
}

/// <summary>Reaches the <see cref="CommitWitness"/> of a silo.</summary>
[Alias("Actors.Records.ICommitWitnessService")]
internal interface ICommitWitnessService : IGrainService
{
    [Alias("Hear"), OneWay]
    Task HearAsync(ImmutableArray<CommitNotice> notices);
}

/// <inheritdoc cref="ICommitWitnessService"/>
internal sealed class CommitWitnessService(GrainId id, Silo silo, ILoggerFactory loggers, CommitWitness witness)
    : GrainService(id, silo, loggers), ICommitWitnessService
{
    public Task HearAsync(ImmutableArray<CommitNotice> notices)
    {
        foreach (var notice in notices) witness.Hear(notice);
        return Task.CompletedTask;
    }
}
