using System.Diagnostics;
using Actors.Benchmarks.Load;
using Actors.Benchmarks.Peers;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Events;

/// <summary>Events to subscribers: how fast a backlog is caught up, how late events arrive, and what subscribers cost those who write.</summary>
internal static class EventLines
{
    private const int Writers = 64;
    private const int KeysPerWriter = 16;
    private const int Many = 10;
    private const int Rounds = 3;
    private const int ProbesMax = 20;

    /// <summary>Longer than the period at which Marten looks for events.</summary>
    private static readonly TimeSpan ProbeWait = TimeSpan.FromSeconds(1.5);

    /// <summary>How often one writes while delays are measured: far below what either side can do.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>The longest warm-up of a host that a round has started. The process is warm by then.</summary>
    private static readonly TimeSpan WarmUpMax = TimeSpan.FromSeconds(2);

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        var peer = options.Peers ? await RunPeerAsync(options.Length, cancellationToken) : null;
        await using var server = await StartServerAsync(cancellationToken);
        await using var side = new OurEventSide(await server.CreateDatabaseAsync("ours", cancellationToken));
        var ours = await RunAsync(side, options.Length, cancellationToken);
        Console.WriteLine(Reports.EventTables.Of(peer is null ? [ours] : [ours, peer]));
        if (peer is null) return;

        var paced = await PaceAsync(side, peer.Followed.Rate, options.Length, cancellationToken);
        Console.WriteLine(Reports.EventTables.OfPaced([(side.Name, paced), (peer.Side, peer.Followed)], Many));
    }

    // On a server of its own, so that its connections and its vacuum end with it.
    private static async Task<EventResult> RunPeerAsync(TimeSpan length, CancellationToken cancellationToken)
    {
        await using var server = await StartServerAsync(cancellationToken);
        await using var marten = new MartenEventSide(await server.CreateDatabaseAsync("marten", cancellationToken));
        return await RunAsync(marten, length, cancellationToken);
    }

    private static async Task<PostgresServer> StartServerAsync(CancellationToken cancellationToken)
        => await PostgresServer.TryStartAsync(cancellationToken) ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);

    /// <summary>Writes at a given rate beside the subscribers. Returns the round with the median share of handled events.</summary>
    private static async Task<EventWrites> PaceAsync(OurEventSide side, double rate, TimeSpan length, CancellationToken cancellationToken)
    {
        await StartFollowingAsync(side, Many, cancellationToken);
        var gap = TimeSpan.FromSeconds(1 / rate);
        ICaller[] writers = [.. NewWriters(side).Select((writer, i) => new PacedWriter(writer, gap * i, gap * Writers))];

        // The first round warms up.
        var rounds = new List<EventWrites>();
        for (var round = 0; round <= Rounds; round++) rounds.Add(await MeasureAsync(side, writers, length));
        await side.StopAsync();
        return rounds.Skip(1).OrderBy(round => round.Handled).ElementAt(Rounds / 2);
    }

    private static async Task<EventResult> RunAsync(IEventSide side, TimeSpan length, CancellationToken cancellationToken)
    {
        await side.StartAsync(0, fromOldest: false, cancellationToken);
        var written = (await WriteAsync(side, length)).Latencies.Count;
        written += (await WriteAsync(side, length)).Latencies.Count;
        await side.StopAsync();

        await side.StartAsync(1, fromOldest: true, cancellationToken);
        await side.Arrivals.WaitAsync(1, cancellationToken);
        var (started, first) = (Stopwatch.GetTimestamp(), side.Arrivals.Count);
        var meanwhile = await TrickleAsync(side, until: () => side.Arrivals.Count >= written, cancellationToken);
        var caughtUp = (written - first) / Stopwatch.GetElapsedTime(started).TotalSeconds;
        await side.Arrivals.WaitAsync(written + meanwhile.Count, cancellationToken);

        side.Arrivals.Clear();
        var end = Stopwatch.GetTimestamp() + (long)(length.TotalSeconds * Stopwatch.Frequency);
        var few = await TrickleAsync(side, until: () => Stopwatch.GetTimestamp() >= end, cancellationToken);
        await side.Arrivals.WaitAsync(few.Count, cancellationToken);
        var delays = Side.Of([new Phase(0, [.. side.Arrivals.Delays])]);
        await side.StopAsync();

        // The first round warms up.
        var rounds = new List<(EventWrites Alone, EventWrites Followed)>();
        for (var round = 0; round <= Rounds; round++) rounds.Add((await BesideAsync(subscribers: 0), await BesideAsync(Many)));
        var (alone, followed) = rounds.Skip(1).OrderBy(round => round.Followed.Rate / round.Alone.Rate).ElementAt(Rounds / 2);
        return new EventResult(side.Name, written, caughtUp, Side.Of([new Phase(0, meanwhile)]).P99, delays.P50, delays.P99, alone, followed);

        async Task<EventWrites> BesideAsync(int subscribers)
        {
            await StartFollowingAsync(side, subscribers, cancellationToken);
            await WriteAsync(side, length < WarmUpMax ? length : WarmUpMax);
            var writes = await MeasureAsync(side, NewWriters(side), length);
            await side.StopAsync();
            return writes;
        }
    }

    /// <summary>Returns when all subscribers handle new events. They begin some time after their host has started.</summary>
    private static async Task StartFollowingAsync(IEventSide side, int subscribers, CancellationToken cancellationToken)
    {
        await side.StartAsync(subscribers, fromOldest: false, cancellationToken);
        for (var attempt = 0; attempt < ProbesMax; attempt++)
        {
            var expected = side.Arrivals.Count + (subscribers * Writers);
            await Task.WhenAll(NewWriters(side).Select(writer => writer.CallAsync()));
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            patience.CancelAfter(ProbeWait);
            await side.Arrivals.WaitAsync(expected, patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (side.Arrivals.Count >= expected) return;
        }

        throw new TimeoutException($"The subscribers of {side.Name} have not begun to handle events.");
    }

    private static ICaller[] NewWriters(IEventSide side)
        => [.. Enumerable.Range(0, Writers).Select(writer => new Writer(side, writer * KeysPerWriter))];

    private static Task<Phase> WriteAsync(IEventSide side, TimeSpan length) => Phase.RunAsync(NewWriters(side), length);

    private static async Task<EventWrites> MeasureAsync(IEventSide side, ICaller[] writers, TimeSpan length)
    {
        var (before, handled) = (Environment.CpuUsage.TotalTime, side.Arrivals.Count);
        var phase = await Phase.RunAsync(writers, length);
        var written = phase.Latencies.Count;
        return new EventWrites(written, phase.Rate, (Environment.CpuUsage.TotalTime - before) / written, (double)(side.Arrivals.Count - handled) / written);
    }

    /// <summary>Writes one event after another, with pauses. Returns how long the writes took.</summary>
    private static async Task<List<TimeSpan>> TrickleAsync(IEventSide side, Func<bool> until, CancellationToken cancellationToken)
    {
        var latencies = new List<TimeSpan>();
        for (var turn = 0; !until(); turn++)
        {
            var sentAt = Stopwatch.GetTimestamp();
            await side.WriteAsync(turn % (Writers * KeysPerWriter), sentAt);
            latencies.Add(Stopwatch.GetElapsedTime(sentAt));
            await Task.Delay(Pause, cancellationToken);
        }

        return latencies;
    }

    private sealed class Writer(IEventSide side, int firstKey) : ICaller
    {
        private int _turn;

        public Task CallAsync() => side.WriteAsync(firstKey + (_turn++ % KeysPerWriter), Stopwatch.GetTimestamp());
    }
}
