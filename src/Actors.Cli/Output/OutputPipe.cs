using Actors.Cli.Run;

namespace Actors.Cli.Output;

/// <summary>Standard output as a pipe. .NET hides that its reader has ended, so <c>actors event watch | head -1</c> would not end.</summary>
internal static class OutputPipe
{
    private const int BrokenPipe = 141;

    /// <summary>Ends this process when nobody reads its output any more.</summary>
    internal static void EndWithReader()
    {
        if (OperatingSystem.IsWindows() || !Console.IsOutputRedirected) return;
        new Thread(() =>
        {
            // Without events to wait for, only an error ends the wait.
            if (Native.Poll(file: 1, events: 0, Timeout.Infinite)) Environment.Exit(BrokenPipe);
        })
        { IsBackground = true }.Start();
    }
}
