using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>The programs of a release, built from git history and kept under <c>artifacts</c>.</summary>
/// <param name="Commit">Its commit.</param>
/// <param name="ReportedVersion">The version that its silos report.</param>
internal sealed record PreviousRelease(string Commit, string ReportedVersion)
{
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(10);

    internal static PreviousRelease Last { get; } = new("aafec186e206959c1d5586b862c0fb35850128b8", "0.8.0");

    internal string SiloFolder => Path.Combine(Repository.Root, "artifacts", "other-builds", Commit);

    internal async Task BuildAsync()
    {
        Requires.Linux("bash", "git");
        if (Directory.Exists(SiloFolder)) return;

        var lookup = await RunAsync("git", "cat-file", "-e", Commit);
        Assert.SkipUnless(lookup.ExitCode == 0, $"This test needs a full clone with commit {Commit}. {lookup.Output}");

        // An interrupted build must not pass for a finished one.
        var staging = $"{SiloFolder}.partial";
        var build = await RunAsync("bash", "tests/Actors.Faults/other-build", Commit, staging, "--own-version");
        Assert.True(build.ExitCode == 0, $"Commit {Commit} did not build:\n{build.Output}");
        Directory.Move(staging, SiloFolder);
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(params string[] command)
    {
        // Not through a pipe: the compiler server outlives the build and would keep it open.
        var log = Path.GetTempFileName();
        var start = new ProcessStartInfo("bash", ["-c", "exec \"$@\" >\"$0\" 2>&1", log, .. command])
        {
            WorkingDirectory = Repository.Root,
        };
        using var process = Process.Start(start)!;
        try
        {
            await process.WaitForExitAsync(Cancel).WaitAsync(BuildTimeout, Cancel);
            return (process.ExitCode, await File.ReadAllTextAsync(log, Cancel));
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
            File.Delete(log);
        }
    }
}
