using System.Diagnostics;
using Actors.Faults.Robustness;
using Actors.Tests.Support;

namespace Actors.Faults.Failover;

/// <summary>What happens to the leader's silo.</summary>
public enum SiloFault
{
    /// <summary><c>kill -9</c>.</summary>
    Kill,

    /// <summary>Its wire is cut, so its connections end without notice.</summary>
    Lose,

    /// <summary>SIGSTOP, without SIGCONT.</summary>
    Freeze,

    /// <summary>SIGTERM. It shows how much of a restart's cost is not that of a cold process.</summary>
    Stop,

    /// <summary>SIGTERM and a new start, as in a rolling restart.</summary>
    Restart,

    /// <summary>A request runs <c>Parallel.ForEach</c> over work that blocks.</summary>
    Block,

    /// <summary>A request runs <c>Parallel.ForEach</c> over work that computes.</summary>
    Compute,
}

/// <summary>Injects faults, and prints what each has cost the callers in the other processes.</summary>
internal sealed class FailoverRun(FailoverCluster cluster, CancellationToken cancellationToken)
{
    private const int ImportSeconds = 60;

    /// <summary>Longer than a call that waits, so that such calls are under way.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(3);

    /// <summary>Returns whether every call has succeeded.</summary>
    internal async Task<bool> InjectAsync(SiloFault fault)
    {
        var victim = await FindLeaderAsync();
        await Task.Delay(Calm, cancellationToken);
        var taking = cluster.TakeCallsAsync(without: null, cancellationToken);
        await Task.Delay(Calm + (Calm * Random.Shared.NextDouble() / 3), cancellationToken);
        var failures = Failures(await taking);

        var began = Stopwatch.GetTimestamp();
        Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {fault} {victim.Place.Address}");
        var isLost = fault is SiloFault.Kill or SiloFault.Lose or SiloFault.Freeze or SiloFault.Stop;
        var isBusy = fault is SiloFault.Block or SiloFault.Compute;
        await ApplyAsync(fault, victim);
        await Task.Delay(fault == SiloFault.Freeze ? Calm * 4 : Calm * 2, cancellationToken);
        var calls = await cluster.TakeCallsAsync(without: isBusy ? null : victim, cancellationToken);
        failures.AddRange(Failures(calls));
        if (isLost) await ReplaceAsync(victim);
        var pause = isBusy ? "" : $", new leader after {(await cluster.AwaitNewLeaderAsync(began)).TotalSeconds:0.0} s";

        Console.WriteLine($"  {calls.Count} calls, {failures.Count} failed, slowest {calls.Max(call => call.Seconds):0.0} s{pause}");
        Console.WriteLine($"  {Describe(calls)}");
        foreach (var failure in failures.DistinctBy(call => call.Kind)) Console.WriteLine($"  {failure.Kind}: {failure.Failure}");
        return failures.Count == 0;
    }

    private static List<CallResult> Failures(List<CallResult> calls) => calls.FindAll(call => call.Failure is not null);

    private static string Describe(List<CallResult> calls) => string.Join(
        ", ", calls.GroupBy(call => call.Kind).OrderBy(kind => kind.Key).Select(kind => $"{kind.Key} {kind.Max(one => one.Seconds):0.0}"));

    private async Task<NodeProcess> FindLeaderAsync()
    {
        await Eventually.HoldsAsync(() => cluster.Silos.Exists(IsLeader));
        return cluster.Silos.Single(IsLeader);

        bool IsLeader(NodeProcess silo) => silo.ProcessId == cluster.LastLeader?.ProcessId;
    }

    private async Task ApplyAsync(SiloFault fault, NodeProcess victim)
    {
        switch (fault)
        {
            case SiloFault.Kill:
                victim.Kill();
                break;
            case SiloFault.Lose:
                await TestNetwork.UnplugAsync(victim.Place);
                victim.Kill();
                break;
            case SiloFault.Freeze:
                await victim.FreezeAsync(cancellationToken);
                break;
            case SiloFault.Stop:
                Assert.Equal(0, await victim.StopAsync(cancellationToken));
                break;
            case SiloFault.Restart:
                Assert.Equal(0, await victim.StopAsync(cancellationToken));
                await victim.StartAsync(cancellationToken);
                break;
            default:
                var path = $"/import?seconds={ImportSeconds}&blocks={fault == SiloFault.Block}";
                (await victim.Http.PostAsync(path, content: null, cancellationToken)).EnsureSuccessStatusCode().Dispose();
                break;
        }
    }

    private async Task ReplaceAsync(NodeProcess victim)
    {
        victim.Kill();
        await TestNetwork.PlugAsync(victim.Place);
        await victim.StartAsync(cancellationToken);
    }
}
