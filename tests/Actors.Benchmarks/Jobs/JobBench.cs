using Actors.Tests.Support;

namespace Actors.Benchmarks.Jobs;

/// <summary>One web application with Actors, and with each of its peers.</summary>
internal static class JobBench
{
    private static readonly string[] Peers = ["Wolverine", "Hangfire"];

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        var others = options.Against.Select(JobApp.In);
        var peers = (options.Peers ? Peers : []).Select(JobApp.With);
        List<JobApp> withJobs = [JobApp.With("Actors"), .. others, .. peers];
        List<JobApp> all = [.. withJobs, JobApp.With("Orleans")];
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

            if (options.JobStart) await FootprintLines.CompareStartsAsync(all, cancellationToken);
            if (options.JobIdle) await FootprintLines.CompareIdleAsync(all, cancellationToken);
            if (options.JobRate) await RateLines.CompareAsync(withJobs, options.Length, cancellationToken);
        }
        finally
        {
            foreach (var process in all.Concat<ServerProcess>(servers)) await process.DisposeAsync();
        }
    }
}
