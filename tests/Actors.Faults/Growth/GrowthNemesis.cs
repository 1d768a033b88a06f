using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults.Growth;

/// <summary>Kills and freezes silos and databases while a step of a move is executing.</summary>
internal sealed class GrowthNemesis(GrowthCluster cluster, GrowthOperator plans, Action<string> say)
{
    /// <summary>Longer than a pause may last, and than the shortest lease.</summary>
    private static readonly TimeSpan Frozen = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan PlanPeriod = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// At each step the mover is killed and frozen. One database of the move is killed, and the other one frozen. At one step, the mover
    /// stays frozen until it is replaced. With <paramref name="everyPair"/>, each step gets each fault.
    /// </summary>
    internal static List<(HeldStep Step, MoveFault Fault)> Schedule(Random random, bool everyPair)
    {
        var steps = Enum.GetValues<HeldStep>().Except([HeldStep.Unknown]).ToArray();
        if (everyPair)
        {
            var faults = Enum.GetValues<MoveFault>().Except([MoveFault.Unknown]);
            return [.. Shuffled(steps.SelectMany(step => faults.Select(fault => (step, fault))))];
        }

        var replacedAt = steps[random.Next(steps.Length)];
        var killsSource = steps.Where(_ => random.Next(2) == 0).ToHashSet();
        (HeldStep, MoveFault)[][] kinds =
        [
            Each(_ => MoveFault.KillMover),
            Each(step => killsSource.Contains(step) ? MoveFault.KillSource : MoveFault.KillTarget),
            Each(step => killsSource.Contains(step) ? MoveFault.FreezeTarget : MoveFault.FreezeSource),
            Each(step => step == replacedAt ? MoveFault.ReplaceMover : MoveFault.FreezeMover),
        ];

        // In this order, the databases fail while the killed silo starts again, which takes most of the time.
        return [.. Enumerable.Range(0, steps.Length).SelectMany(round => kinds.Select(kind => kind[round]))];

        (HeldStep, MoveFault)[] Each(Func<HeldStep, MoveFault> fault) => Shuffled(steps.Select(step => (step, fault(step))));

        (HeldStep, MoveFault)[] Shuffled(IEnumerable<(HeldStep, MoveFault)> pairs)
        {
            var shuffled = pairs.ToArray();
            random.Shuffle(shuffled);
            return shuffled;
        }
    }

    /// <summary>Fails if nobody reaches the step.</summary>
    internal async Task InjectAsync(HeldStep step, MoveFault fault)
    {
        if (fault is MoveFault.KillMover or MoveFault.FreezeMover or MoveFault.ReplaceMover) await cluster.WaitUntilWholeAsync();

        await using var hold = await StepHold.ArmAsync(cluster.Databases, step);
        var (silo, database) = await ReachAsync(hold, step);
        var peer = await PeerAsync(database);
        var (source, target) = step is HeldStep.Accept or HeldStep.Copy or HeldStep.Open ? (peer, database) : (database, peer);
        say($"{fault} at {step}: silo {silo + 1}, from {source} to {target}");
        await (fault switch
        {
            MoveFault.KillMover => KillAsync(cluster.Silos[silo], hold),
            MoveFault.FreezeMover => FreezeAsync(cluster.Silos[silo], hold, () => Task.Delay(Frozen, Cancel)),
            MoveFault.ReplaceMover => FreezeAsync(cluster.Silos[silo], hold, () => SuccessorAsync(silo, target)),
            MoveFault.KillSource => KillAsync(source.Server, hold),
            MoveFault.KillTarget => KillAsync(target.Server, hold),
            MoveFault.FreezeSource => FreezeAsync(source.Server, hold, () => Task.Delay(Frozen, Cancel)),
            MoveFault.FreezeTarget => FreezeAsync(target.Server, hold, () => Task.Delay(Frozen, Cancel)),
            _ => throw new ArgumentOutOfRangeException(nameof(fault)),
        });
    }

    /// <summary>Waits until the frozen silo is declared dead, and another one has moved a group or completed the plan.</summary>
    private async Task SuccessorAsync(int frozen, StoreDatabase target)
    {
        var http = cluster.Silos[(frozen + 1) % cluster.Silos.Count].Http;
        await Eventually.HoldsAsync(async () => await GrowthCluster.ActiveAsync(http) < cluster.Silos.Count, "the silo is declared dead");
        var before = (await target.LayoutAsync())!.Held.Count;
        await Eventually.HoldsAsync(
            async () => (await target.LayoutAsync())!.Held.Count > before || await GrowthOperator.IsIdleAsync(http),
            "another silo goes on with the plan");
    }

    private static async Task KillAsync(ServerProcess server, StepHold hold)
    {
        server.Kill();
        await hold.DisposeAsync();
        server.Launch();
        if (server is PostgresServer) await server.ReadyAsync(Cancel);
    }

    private static async Task FreezeAsync(ServerProcess server, StepHold hold, Func<Task> meanwhile)
    {
        await server.FreezeAsync(Cancel);
        await hold.DisposeAsync();
        await meanwhile();
        await server.ThawAsync(Cancel);
    }

    private async Task<(int Silo, StoreDatabase Database)> ReachAsync(StepHold hold, HeldStep step)
    {
        var waited = Stopwatch.StartNew();
        var planAt = TimeSpan.Zero;
        while (true)
        {
            if (await hold.FindAsync() is { } held) return held;

            if (waited.Elapsed > GrowthCluster.Patience) Assert.Fail($"No move reached the step {step}. {await plans.DescribeAsync()}");
            if (waited.Elapsed >= planAt)
            {
                cluster.Revive();
                await plans.ContinueAsync();
                planAt = waited.Elapsed + PlanPeriod;
            }

            await Task.Delay(20, Cancel);
        }
    }

    /// <summary>The other database of the move. While the source deletes, that is the one that has its remains now.</summary>
    private async Task<StoreDatabase> PeerAsync(StoreDatabase database)
    {
        var layout = (await database.LayoutAsync())!;
        foreach (var other in cluster.Databases.Where(other => other != database))
        {
            if (await other.LayoutAsync() is not { } others) continue;
            if (others.Peer == await database.IdAsync() || layout.Peer == await other.IdAsync()) return other;
            if (layout.Peer is null && others.Held.Overlaps(layout.Remains)) return other;
        }

        throw new InvalidOperationException($"The database {database} executes a step of a move that has no other database.");
    }
}
