using Actors.Tests.Support;

namespace Actors.Benchmarks.Jobs;

/// <summary>One web application with Actors, and with each of its peers.</summary>
internal static class JobBench
{
    private static readonly string[] Peers = ["Wolverine", "Hangfire"];

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        if (options.JobStart || options.JobIdle)
        {
            var peers = (options.Peers ? Peers : []).Select(JobApp.With);
            List<JobApp> apps = [JobApp.With("Actors"), .. options.Against.Select(JobApp.In), .. peers, JobApp.With("Orleans")];
            await RunAsync(apps, () => CompareFootprintsAsync(apps), cancellationToken);
        }

        if (options.JobRate)
        {
            List<JobApp> apps = [.. options.JobSides.Select(JobApp.With), .. options.Against.Select(JobApp.In)];
            await RunAsync(apps, () => RateLines.CompareAsync(apps, options.Length, cancellationToken), cancellationToken);
        }

        async Task CompareFootprintsAsync(List<JobApp> apps)
        {
            if (options.JobStart) await FootprintLines.CompareStartsAsync(apps, cancellationToken);
            if (options.JobIdle) await FootprintLines.CompareIdleAsync(apps, cancellationToken);
        }
    }

    private static async Task RunAsync(List<JobApp> all, Func<Task> compare, CancellationToken cancellationToken)
    {
        List<PostgresServer> servers = [];
        try
        {
            // A server for each, so that its processor time has one cause.
            foreach (var app in all)
            {
                servers.Add(await PostgresServer.TryStartAsync(cancellationToken)
                    ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing));
                await app.PrepareAsync(servers[^1], cancellationToken);
            }

            await compare();
        }
        finally
        {
            foreach (var process in all.Concat<ServerProcess>(servers)) await process.DisposeAsync();
        }
    }
}
