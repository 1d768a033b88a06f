using System.Globalization;
using Actors.Benchmarks;
using Actors.Benchmarks.Backlogs;
using Actors.Benchmarks.Backups;
using Actors.Benchmarks.Clusters;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Events;
using Actors.Benchmarks.Growth;
using Actors.Benchmarks.Hot;
using Actors.Benchmarks.Jobs;
using Actors.Benchmarks.Load;
using Actors.Benchmarks.Locking;
using Actors.Benchmarks.Memory;
using Actors.Benchmarks.Nodes;
using Actors.Benchmarks.Pages;
using Actors.Benchmarks.Queries;
using Actors.Benchmarks.RateLimits;
using Actors.Benchmarks.Reads;
using Actors.Benchmarks.Reports;
using Actors.Benchmarks.Requests;
using Actors.Benchmarks.Sagas;
using Actors.Benchmarks.Scale;
using Actors.Benchmarks.Timers;
using Actors.Benchmarks.Webhooks;
using Actors.Benchmarks.Writes;

if (BenchOptions.Parse(args) is not { } options)
{
    await Console.Error.WriteLineAsync(BenchOptions.Usage);
    return 2;
}

using var interrupted = new CancellationTokenSource();
Console.CancelKeyPress += (_, pressed) =>
{
    pressed.Cancel = true;
    interrupted.Cancel();
};
Console.WriteLine(Machine.Describe());
if (options.Steady > TimeSpan.Zero) await SteadyLoad.RunAsync(options.Steady, interrupted.Token);
else if (options.Cluster) await ClusterBench.RunAsync(options.Length, interrupted.Token);
else if (options.Scale) await ScaleBench.RunAsync(options.Length, interrupted.Token);
else if (options.Node) await RunNodesAsync(interrupted.Token);
else if (options.Cold) await ColdLines.RunAsync(options, interrupted.Token);
else if (options.JobStart || options.JobIdle || options.JobRate) await JobBench.RunAsync(options, interrupted.Token);
else if (options.HasBacklog) await new BacklogLines(options, interrupted.Token).RunAsync();
else if (options.Events) await EventLines.RunAsync(options, interrupted.Token);
else if (options.Memory) return await MemoryBench.RunAsync(options, interrupted.Token) ? 0 : 1;
else if (options.ManyEntities) return await ManyEntitiesBench.RunAsync(options, interrupted.Token) ? 0 : 1;
else if (options.RateLimits) return await RateLimitBench.RunAsync(options, interrupted.Token) ? 0 : 1;
else if (options.Overload) await OverloadLines.RunAsync(options, interrupted.Token);
else if (options.Backup) await BackupLines.RunAsync(options, interrupted.Token);
else if (options.Growth) await GrowthBench.RunAsync(options, interrupted.Token);
else if (options.BusyKey) return await BusyKeyBench.RunAsync(options, interrupted.Token) ? 0 : 1;
else if (options.Pages) await PageLines.RunAsync(options, interrupted.Token);
else if (options.Queries) await QueryLines.RunAsync(options, interrupted.Token);
else if (options.Reads) await ReadLines.RunAsync(options.Length, interrupted.Token);
else if (options.Requests) await RequestLines.RunAsync(options, interrupted.Token);
else if (options.Timers) await TimerLines.RunAsync(options, interrupted.Token);
else if (options.Webhooks) await WebhookLines.RunAsync(options.Length, interrupted.Token);
else if (options.SagaSteps || options.SagaWaits) await RunSagasAsync(options, interrupted.Token);
else if (options.SagaSilos) await SiloCostLine.RunAsync(options, interrupted.Token);
else if (options.SagaLocks) await QueueLine.RunAsync(options, interrupted.Token);
else if (options.Locks != LockWork.None) await LockLines.RunAsync(options, interrupted.Token);
else await RunLinesAsync(options, interrupted.Token);
return 0;

static async Task RunSagasAsync(BenchOptions options, CancellationToken cancellationToken)
{
    // First, because it measures the heap of this process.
    if (options.SagaWaits) await WaitLine.RunAsync(options, cancellationToken);
    if (options.SagaSteps) await StepLine.RunAsync(options, cancellationToken);
}

static async Task RunNodesAsync(CancellationToken cancellationToken)
{
    const int starts = 5;
    var results = new List<NodeResult>();
    for (var i = 0; i < starts; i++)
    {
        results.Add(await NodeStart.RunAsync(cancellationToken));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"start {i + 1}: line {results[i].Line.TotalSeconds:0.00} s, answer {results[i].Answer.TotalSeconds:0.00} s, {results[i].Megabytes:0} MiB"));
    }

    Console.WriteLine();
    Console.WriteLine(Tables.Of(results));
    await HostStarts.RunAsync(cancellationToken);
}

static async Task RunLinesAsync(BenchOptions options, CancellationToken cancellationToken)
{
    var (writes, hot) = (new List<WriteResult>(), new List<HotResult>());
    if (options.Writes) Console.WriteLine(options.AdoNet.Description);
    if (options.Postgres) await RunDatabaseAsync(await PostgresBench.StartAsync(options.AdoNet, cancellationToken), options, writes, hot, cancellationToken);
    if (options.Sqlite) await RunDatabaseAsync(SqliteBench.Start(options.AdoNet), options, writes, hot, cancellationToken);
    Console.WriteLine();
    if (writes.Count > 0) Console.WriteLine(Tables.Of(writes));
    if (hot.Count > 0) Console.WriteLine(Tables.Of(hot));
}

static async Task RunDatabaseAsync(
    BenchDatabase database, BenchOptions options, List<WriteResult> writes, List<HotResult> hot, CancellationToken cancellationToken)
{
    int[] callers = [1, 64, 512];
    await using (database)
    {
        Console.WriteLine(await database.DescribeAsync(cancellationToken));
        await using var silo = await BenchSilo.StartAsync(database, options.AdoNet, cancellationToken);
        if (options.Writes) await WriteLine.WarmUpAsync(silo);
        foreach (var count in options.Writes ? callers : [])
        {
            cancellationToken.ThrowIfCancellationRequested();
            writes.Add(await WriteLine.RunAsync(database, silo, count, options.Length, cancellationToken));
            Console.Write(Tables.Of([writes[^1]]));
        }

        if (!options.Hot) return;
        hot.Add(await HotLine.RunAsync(database, silo, options.Length, cancellationToken));
        Console.Write(Tables.Of([hot[^1]]));
    }
}
