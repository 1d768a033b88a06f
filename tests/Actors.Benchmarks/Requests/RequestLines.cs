using System.Globalization;
using Actors.Benchmarks.Load;
using Actors.Benchmarks.Locking;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Requests;

/// <summary>Commands, reads, sagas and batches over HTTP: this build beside others, and beside hand-written SQL.</summary>
internal static class RequestLines
{
    private const int Many = 64;
    private const int Rounds = 5;
    private const int WarmUpsMax = 25;
    private const int SettledCompilations = 40;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        await using var floor = await SqlSide.StartAsync(postgres, cancellationToken);
        List<SiloSide> silos = [];
        try
        {
            foreach (var build in options.Against.Prepend(null))
            {
                silos.Add(await SiloSide.StartAsync(build, postgres, floor.Url, cancellationToken));
            }

            await CompareAllAsync(options.Peers ? [.. silos, floor] : [.. silos], postgres, options, cancellationToken);
        }
        finally
        {
            foreach (var silo in silos) await silo.DisposeAsync();
        }
    }

    private static async Task CompareAllAsync(
        RequestSide[] sides, PostgresServer postgres, BenchOptions options, CancellationToken cancellationToken)
    {
        // Reads need counters.
        foreach (var side in sides)
        {
            for (var call = 0; call < RequestSide.CountersPerCaller; call++)
            {
                await Task.WhenAll(Enumerable.Range(0, Many).Select(caller => side.RunAsync(RequestWork.Command, caller, call)));
            }
        }

        Console.WriteLine(RequestRound.Header);
        foreach (var work in options.Work)
        {
            var able = sides.Where(side => side.Offers(work)).ToArray();

            // A batch has many commands in progress by itself.
            int[] loads = work is RequestWork.BatchForOne or RequestWork.BatchForMany ? [1] : [Many, 1];
            foreach (var side in able) await WarmUpAsync(side, CallersOf(side, work, loads[0]), cancellationToken);
            foreach (var callers in loads) await CompareAsync(able, work, callers, postgres, options.Length, cancellationToken);
        }

        foreach (var side in sides) await side.VerifyAsync(cancellationToken);
    }

    // The runtime compiles hot code twice more in the background. On busy cores that takes half a minute, and doubles the rate.
    private static async Task WarmUpAsync(RequestSide side, ICaller[] callers, CancellationToken cancellationToken)
    {
        for (var round = 0; round < WarmUpsMax; round++)
        {
            var before = await side.ReadMetersAsync(cancellationToken);
            await Phase.RunAsync(callers, WarmUp);
            var after = await side.ReadMetersAsync(cancellationToken);
            if (round > 0 && after.Compilations - before.Compilations < SettledCompilations) return;
        }
    }

    private static async Task CompareAsync(
        RequestSide[] sides, RequestWork work, int callers, PostgresServer postgres, TimeSpan length, CancellationToken cancellationToken)
    {
        var rounds = sides.ToDictionary(side => side, _ => new List<RequestRound>());
        for (var turn = 0; turn < Rounds * sides.Length; turn++)
        {
            var side = sides[(turn + (turn / sides.Length)) % sides.Length];
            var before = await side.ReadMetersAsync(cancellationToken);
            (string, ServerProcess)[] own = side.Process is { } silo ? [("silo", silo)] : [];
            var meter = ProcessorMeter.Start([("database", postgres), .. own]);
            var phase = await Phase.RunAsync(CallersOf(side, work, callers), length);
            var seconds = meter.Read().ToDictionary();
            var after = await side.ReadMetersAsync(cancellationToken);
            rounds[side].Add(new RequestRound(phase, seconds, after.Commits - before.Commits, after.Bytes - before.Bytes));
        }

        var line = string.Create(CultureInfo.InvariantCulture, $"| {WireNames.Of(work)} | {callers} |");
        foreach (var side in sides) Console.WriteLine($"{line} {side.Name} | {RequestRound.Describe(rounds[side], rounds[sides[0]])}");
    }

    private static ICaller[] CallersOf(RequestSide side, RequestWork work, int count)
        => [.. Enumerable.Range(0, count).Select(number => new Caller(side, work, number))];

    private sealed class Caller(RequestSide side, RequestWork work, int number) : ICaller
    {
        private long _calls;

        public Task CallAsync() => side.RunAsync(work, number, _calls++);
    }
}
