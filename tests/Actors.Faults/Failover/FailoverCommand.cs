using System.CommandLine;
using Actors.Clustering;
using Actors.Faults.Robustness;

namespace Actors.Faults.Failover;

/// <summary>The failover runs as a command.</summary>
internal static class FailoverCommand
{
    internal const string Name = "failover";

    internal static async Task<int> RunAsync(string[] args)
    {
        var hosting = new Option<SiloHosting>("--hosting") { Description = "AddActorsServer, or silo.AddActors. Default: Server." };
        var membership = new Option<ClusteringProvider>("--membership") { DefaultValueFactory = _ => ClusteringProvider.Postgres };
        var runs = new Option<int>("--runs") { Description = "How often each fault is injected.", DefaultValueFactory = _ => 1 };
        var logs = new Option<DirectoryInfo>("--logs") { Description = "A folder for the logs, which have each attempt and each vote." };
        var only = new Option<SiloFault[]>("--only")
        {
            AllowMultipleArgumentsPerToken = true,
            DefaultValueFactory = _ => [SiloFault.Kill, SiloFault.Lose, SiloFault.Freeze, SiloFault.Restart],
        };
        var command = new RootCommand("Takes silos from a cluster under load, and prints the slowest calls. Ends with 1 if a call failed.")
        {
            hosting, membership, runs, only, logs,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (!Sandbox.IsInside) return await Sandbox.RunCommandAsync([Name, .. args]);
            await using var cluster = new FailoverCluster();
            try
            {
                await cluster.StartAsync(parsed.GetValue(hosting), parsed.GetValue(membership), cancellationToken);
                var faults = Enumerable.Repeat(parsed.GetValue(only)!, parsed.GetValue(runs)).SelectMany(round => round);
                return await InjectAsync(new FailoverRun(cluster, cancellationToken), faults) ? 0 : 1;
            }
            finally
            {
                if (parsed.GetValue(logs) is { } folder) KeepLogs(cluster, folder);
            }
        });
        return await command.Parse(args).InvokeAsync();
    }

    private static async Task<bool> InjectAsync(FailoverRun run, IEnumerable<SiloFault> faults)
    {
        var isFlawless = true;
        foreach (var fault in faults) isFlawless &= await run.InjectAsync(fault);
        return isFlawless;
    }

    private static void KeepLogs(FailoverCluster cluster, DirectoryInfo folder)
    {
        folder.Create();
        foreach (var node in cluster.Silos.Append(cluster.Client))
        {
            File.WriteAllText(Path.Combine(folder.FullName, $"{node.Place.Address}.log"), node.Output);
        }
    }
}
