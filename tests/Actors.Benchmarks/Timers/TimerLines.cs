using System.Globalization;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Hot;
using Actors.Benchmarks.Locking;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;
using Npgsql;

namespace Actors.Benchmarks.Timers;

/// <summary>What pending timers cost, how late they fire, and how many fire each second, beside the reminders of Orleans.</summary>
internal static class TimerLines
{
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FiringMax = TimeSpan.FromMinutes(1);

    private static readonly Round[] Rounds =
    [
        new("warm-up", Count: 2_000, Over: TimeSpan.FromSeconds(2), Lead: TimeSpan.FromSeconds(10)),
        new("500 a second", Count: 5_000, Over: TimeSpan.FromSeconds(10), Lead: TimeSpan.FromSeconds(12)),
        new("all at once", Count: 4_000, Over: TimeSpan.Zero, Lead: TimeSpan.FromSeconds(10)),
    ];

    // Timers only. So many reminders at once overload the store, and those that it refuses wait for their next period.
    private static readonly Round Flood = new("all at once, many", Count: 40_000, Over: TimeSpan.Zero, Lead: TimeSpan.FromSeconds(20));

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        await using var database = await PostgresBench.StartAsync(options.AdoNet, cancellationToken);
        await using var silo = await BenchSilo.StartAsync(database, options.AdoNet, cancellationToken, actors => actors.AddEntity<Bell>());
        var pending = options.Records ?? 1_000_000;
        await AddPendingAsync(database, silo, pending, cancellationToken);
        await MeasureIdleAsync(database, silo, pending, cancellationToken);

        Console.WriteLine("\n| side | due | timers | late, p50 | late, p99 | per second |");
        Console.WriteLine("|---|---|---:|---:|---:|---:|");
        foreach (var round in Rounds)
        {
            Print("timers", round, await FireTimersAsync(silo, round, cancellationToken));
            Print("reminders", round, await FireRemindersAsync(silo, round, cancellationToken));
        }

        Print("timers", Flood, await FireTimersAsync(silo, Flood, cancellationToken));
    }

    /// <summary>Sets one timer, and copies its row.</summary>
    private static async Task AddPendingAsync(PostgresBench database, BenchSilo silo, int count, CancellationToken cancellationToken)
    {
        await silo.Client.Entities.Get<Bell>("original").ExecuteAsync(new SetBell(Now.AddDays(1)), cancellationToken: cancellationToken);
        await using var source = NpgsqlDataSource.Create(database.Ours + ";Command Timeout=0");
        foreach (var ids in Enumerable.Range(1, count - 1).Select(number => $"pending-{number}").Chunk(10_000))
        {
            await using var copy = source.CreateCommand(
                """
                insert into actors.record (kind, key, slot, version, state, status, due_at, tags, updated_at)
                select kind, copy.key, copy.slot, version, state, status, due_at, tags, updated_at
                from actors.record, unnest($1, $2) copy (key, slot) where kind = 'entity/bell' and record.key = 'original'
                """);
            copy.Parameters.AddWithValue(ids);
            copy.Parameters.AddWithValue(ids.Select(id => Slots.Of(id)).ToArray());
            await copy.ExecuteNonQueryAsync(cancellationToken);
        }

        // PostgreSQL would otherwise do this during the measurement.
        foreach (var sql in new[] { "vacuum analyze", "checkpoint" })
        {
            await using var command = source.CreateCommand(sql);
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    private static async Task MeasureIdleAsync(PostgresBench database, BenchSilo silo, int pending, CancellationToken cancellationToken)
    {
        await DeactivateAsync(silo, cancellationToken);
        using var commits = new CommitMeter();
        var meter = ProcessorMeter.Start([("PostgreSQL", database.Server)]);
        await Task.Delay(Idle, cancellationToken);
        var shares = meter.Read().Select(process => process.Seconds / Idle.TotalSeconds).ToArray();
        var grains = await silo.Grains.GetGrain<IManagementGrain>(0).GetActiveGrains(
            GrainType.Create(GrainTypes.Entity), cancellationToken);
        Console.WriteLine("\n| pending timers | commits | active entities | silo, of a core | PostgreSQL, of a core |");
        Console.WriteLine("|---:|---:|---:|---:|---:|");
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"| {pending:N0} | {commits.Commits} | {grains.Count} | {shares[0]:0.0%} | {shares[1]:0.0%} |"));
    }

    private static async Task<List<TimeSpan>> FireTimersAsync(BenchSilo silo, Round round, CancellationToken cancellationToken)
    {
        var request = new ReadFeed { Kind = "entity/bell", Limit = 1000 };
        request = request with { After = (await silo.Client.Events.ReadAsync(request, cancellationToken)).Next };
        await SetAllAsync(silo, round, (id, at) => silo.Client.Entities.Get<Bell>(id).ExecuteAsync(new SetBell(at)), cancellationToken);
        var delays = new List<TimeSpan>();
        await WaitAsync(
            async () =>
            {
                FeedBatch batch;
                do
                {
                    batch = await silo.Client.Events.ReadAsync(request, cancellationToken);
                    request = request with { After = batch.Next };
                    delays.AddRange(batch.Events.Select(rung => rung.At - ActorsJson.Read<BellRung>(rung.Data).DueAt));
                }
                while (batch.HasMore);
                return delays.Count >= round.Count;
            },
            cancellationToken);
        return delays;
    }

    private static async Task<List<TimeSpan>> FireRemindersAsync(BenchSilo silo, Round round, CancellationToken cancellationToken)
    {
        ReminderBellGrain.Delays.Clear();
        await SetAllAsync(silo, round, (id, at) => silo.Grains.GetGrain<IReminderBellGrain>(id).SetAsync(at), cancellationToken);
        await WaitAsync(() => Task.FromResult(ReminderBellGrain.Delays.Count >= round.Count), cancellationToken);
        return [.. ReminderBellGrain.Delays];
    }

    /// <summary>Sets the timers of a round, and ends their activations, so that each must read its row when it fires.</summary>
    private static async Task SetAllAsync(
        BenchSilo silo, Round round, Func<string, DateTimeOffset, Task> set, CancellationToken cancellationToken)
    {
        var first = Now + round.Lead;
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = 128, CancellationToken = cancellationToken };
        await Parallel.ForAsync(
            0, round.Count, parallel, async (i, _) => await set($"{round.Name} {i}", first + (round.Over * i / round.Count)));
        await DeactivateAsync(silo, cancellationToken);
        if (Now > first)
        {
            throw new InvalidOperationException($"The timers of '{round.Name}' were due before all were set. Use a quiet machine.");
        }
    }

    private static async Task DeactivateAsync(BenchSilo silo, CancellationToken cancellationToken)
    {
        await silo.Grains.GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.Zero, cancellationToken);
        await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
    }

    private static async Task WaitAsync(Func<Task<bool>> isDone, CancellationToken cancellationToken)
    {
        var deadline = Now + FiringMax;
        while (!await isDone())
        {
            if (Now > deadline) throw new TimeoutException($"Not all timers have fired within {FiringMax}.");
            await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
        }
    }

    private static void Print(string side, Round round, List<TimeSpan> delays)
    {
        if (delays.Count != round.Count) throw new InvalidOperationException($"{delays.Count} of {round.Count} {side} have fired.");
        delays.Sort();
        var (median, tail) = (delays[delays.Count / 2].TotalSeconds, delays[delays.Count * 99 / 100].TotalSeconds);
        var rate = round.Over == TimeSpan.Zero ? (round.Count / delays[^1].TotalSeconds).ToString("N0", CultureInfo.InvariantCulture) : "";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"| {side} | {round.Name} | {round.Count:N0} | {median:0.000} s | {tail:0.000} s | {rate} |"));
    }

    /// <param name="Name">Describes when the timers are due.</param>
    /// <param name="Count">The number of timers.</param>
    /// <param name="Over">The time from the first to the last.</param>
    /// <param name="Lead">The time that there is to set them.</param>
    private sealed record Round(string Name, int Count, TimeSpan Over, TimeSpan Lead);
}
