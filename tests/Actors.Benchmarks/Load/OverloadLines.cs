using System.Diagnostics;
using System.Globalization;
using Actors.Benchmarks.Requests;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Load;

/// <summary>What a silo finishes at its peak, and while it is offered four times as much.</summary>
internal static class OverloadLines
{
    private const int Overload = 4;
    private const int Rounds = 3;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(40);

    /// <summary>Queues fill during this time, and the first batches end, so it is not measured.</summary>
    private static readonly TimeSpan Onset = TimeSpan.FromSeconds(8);

    private static readonly (RequestWork Name, LoadWork Work, int Callers)[] Lines =
    [
        (RequestWork.Command, LoadWork.Commands, 128),
        (RequestWork.BatchForMany, LoadWork.Batches, 4),
        (RequestWork.EntitySaga, LoadWork.Sagas, 128),
    ];

    internal static async Task RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        Console.WriteLine("| build | work | peak, additions/s | offered | finished | ratio | other failures |");
        foreach (var build in options.Against.Prepend(null))
        {
            // The load gets a core of its own. Otherwise sending the excess would take the processor time that is measured.
            await PinAsync($"0-{Environment.ProcessorCount - 2}", cancellationToken);
            await using var postgres = await PostgresServer.TryStartAsync(cancellationToken)
                ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
            await using var silo = NodeProcess.Silo(new Dictionary<string, string> { ["Actors:Storage:Provider"] = "Postgres" });
            silo.Set("Actors:Client:CallTimeout", $"{new ActorsClientOptions().CallTimeout}");
            silo.OtherBuild = build is null ? null : Path.GetFullPath(build);
            silo.Set("ConnectionStrings:actors-postgres", await postgres.CreateDatabaseAsync("actors", cancellationToken));
            await silo.StartAsync(cancellationToken);
            await PinAsync($"{Environment.ProcessorCount - 1}", cancellationToken);
            await OpenLoad.DefineAsync(silo.Http, cancellationToken);
            foreach (var line in Lines.Where(line => options.Work.Contains(line.Name)))
            {
                var figures = await MeasureAsync(new OpenLoad(silo.Http, line.Work), line.Callers, options.Length);
                Console.WriteLine($"| {build ?? "this build"} | {WireNames.Of(line.Name)} | {figures}");
            }
        }
    }

    private static async Task<string> MeasureAsync(OpenLoad load, int callers, TimeSpan length)
    {
        await RateAsync(load, stop => load.SaturateAsync(callers, stop), TimeSpan.Zero, WarmUp);
        var rounds = new List<Round>();
        for (var round = 0; round < Rounds; round++)
        {
            var (peak, _) = await RateAsync(load, stop => load.SaturateAsync(callers, stop), TimeSpan.FromSeconds(0.5), length);
            var requests = Overload * peak / load.AdditionsPerRequest;
            var (finished, offered) = await RateAsync(load, stop => load.OfferAsync(() => requests, stop), Onset, length);
            rounds.Add(new Round(peak, offered, finished));
        }

        var median = rounds.OrderBy(round => round.Ratio).ElementAt(Rounds / 2);
        var ratios = string.Join(", ", rounds.Select(round => round.Ratio.ToString("0.00", CultureInfo.InvariantCulture)));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{median.Peak:N0} | {median.Offered:N0} | {median.Finished:N0} | {median.Ratio:0.00} ({ratios}) | {load.Wrong.Count} |");
    }

    /// <summary>Returns the additions per second that were acknowledged, and that were sent.</summary>
    private static async Task<(double Finished, double Offered)> RateAsync(
        OpenLoad load, Func<CancellationToken, Task> send, TimeSpan onset, TimeSpan length)
    {
        using var stop = new CancellationTokenSource();
        var sending = send(stop.Token);
        await Task.Delay(onset);
        var (watch, acknowledged, offered) = (Stopwatch.StartNew(), load.Acknowledged, load.Offered);
        await Task.Delay(length);
        var seconds = watch.Elapsed.TotalSeconds;
        var rates = ((load.Acknowledged - acknowledged) / seconds, (load.Offered - offered) / seconds);
        await stop.CancelAsync();
        await sending;
        return rates;
    }

    /// <summary>Moves all threads of this process, and so the processes that it starts from now on.</summary>
    private static async Task PinAsync(string cores, CancellationToken cancellationToken)
    {
        string[] arguments = ["-a", "-p", "-c", cores, $"{Environment.ProcessId}"];
        using var taskset = Process.Start(new ProcessStartInfo("taskset", arguments) { RedirectStandardOutput = true })!;
        await taskset.StandardOutput.ReadToEndAsync(cancellationToken);
        await taskset.WaitForExitAsync(cancellationToken);
        if (taskset.ExitCode != 0) throw new InvalidOperationException("This line needs Linux, taskset and at least two cores.");
    }

    private sealed record Round(double Peak, double Offered, double Finished)
    {
        internal double Ratio => Finished / Peak;
    }
}
