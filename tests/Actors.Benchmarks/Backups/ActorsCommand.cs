using System.Diagnostics;
using System.Globalization;

namespace Actors.Benchmarks.Backups;

/// <summary>Runs the built <c>actors store</c>.</summary>
internal static class ActorsCommand
{
    private static readonly TimeSpan SamplePeriod = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns its duration, and the highest resident memory of it and its children together. Needs Linux.</summary>
    internal static async Task<(TimeSpan Time, double Megabytes)> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Cli", output.Name, "actors.dll");
        var start = new ProcessStartInfo("dotnet", [program, "store", .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var started = Stopwatch.GetTimestamp();
        using var process = Process.Start(start)!;
        await using var kill = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        var printed = Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellationToken), process.StandardError.ReadToEndAsync(cancellationToken));
        long kilobytes = 0;
        while (!process.HasExited)
        {
            kilobytes = Math.Max(kilobytes, PeakOfTree(process.Id));
            await Task.Delay(SamplePeriod, cancellationToken);
        }

        var time = Stopwatch.GetElapsedTime(started);
        var text = string.Concat(await printed);
        if (process.ExitCode != 0) throw new InvalidOperationException($"'actors store {arguments[0]}' failed: {text}");
        return (time, kilobytes / 1024.0);
    }

    private static long PeakOfTree(int process)
    {
        try
        {
            var line = File.ReadLines($"/proc/{process}/status")
                .FirstOrDefault(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
            var own = long.Parse(line?["VmHWM:".Length..^"kB".Length] ?? "0", CultureInfo.InvariantCulture);
            var children = Directory.GetDirectories($"/proc/{process}/task")
                .SelectMany(thread => File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries));

            // Until it executes its program, a child shows the memory of its parent.
            var started = children.Where(child => File.ReadAllText($"/proc/{child}/comm").StartsWith("pg_", StringComparison.Ordinal));
            return own + started.Sum(child => PeakOfTree(int.Parse(child, CultureInfo.InvariantCulture)));
        }
        catch (IOException)
        {
            // A process or thread has ended meanwhile. The other samples have its peak.
            return 0;
        }
    }
}
