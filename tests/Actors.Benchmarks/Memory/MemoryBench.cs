using System.Diagnostics;
using System.Globalization;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Memory;

/// <summary>Gives the built silo, with a heap of 256 MB, many times more records than fit into it.</summary>
internal static class MemoryBench
{
    private const int HeapBytes = 256 * 1024 * 1024;

    /// <summary>Returns whether there was no fault.</summary>
    internal static async Task<bool> RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        var records = options.Records ?? 1_000_000;
        Console.WriteLine("| store | work | per second | refused | faults | longest renewal gap, s | resident, MiB |");
        Console.WriteLine("|---|---|--:|--:|--:|--:|--:|");
        var isSound = await RunAsync("SQLite", [], records, cancellationToken);

        await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException("PostgreSQL is not installed.");
        Dictionary<string, string> settings = new()
        {
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = postgres.ConnectionString,
        };
        return await RunAsync("PostgreSQL", settings, records, cancellationToken) && isSound;
    }

    private static async Task<bool> RunAsync(string store, Dictionary<string, string> settings, int records, CancellationToken stopping)
    {
        settings["DOTNET_GCHeapHardLimit"] = $"0x{HeapBytes:x}";
        await using var node = await NodeProcess.StartSiloAsync(settings, stopping);
        (string Name, int Count, Func<MemoryLoad, int, Task> Run)[] phases =
        [
            ("small documents written", records, (load, count) => load.PutDocumentsAsync(count, 100, stopping)),
            ("documents of 100 KB written", records / 100, (load, count) => load.PutDocumentsAsync(count, 100_000, stopping)),
            ("documents of 100 KB read", records / 100, (load, count) => load.GetDocumentsAsync(count, 100_000, stopping)),
            ("sagas of three steps", records / 10 * 3, (load, count) => load.RunSagasAsync(count, stopping)),
            ("locks used once", records / 10, (load, count) => load.UseLocksAsync(count, stopping)),
        ];
        foreach (var (name, count, run) in phases)
        {
            var load = new MemoryLoad(node.Http);
            var started = Stopwatch.GetTimestamp();
            await run(load, count);
            var rate = count / Stopwatch.GetElapsedTime(started).TotalSeconds;
            using var process = Process.GetProcessById(node.ProcessId);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {store} | {count:N0} {name} | {rate:N0} | {load.Refused:N0} | {load.Faults.Count} "
                    + $"| {load.RenewalGapMax.TotalSeconds:0.0} | {process.WorkingSet64 >> 20} |"));
            if (load.Faults.Count == 0) continue;
            Console.WriteLine(string.Join('\n', load.Faults.Take(5)));
            Console.WriteLine(node.Output);
            return false;
        }

        return true;
    }
}
