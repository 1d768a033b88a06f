using System.Runtime.InteropServices;

namespace Actors.Hosting;

/// <summary>
/// Ends the process at once, as kill -9 does. <see cref="Environment.FailFast(string)"/> raises a signal, which does not end process 1 of a
/// container on Arm. <see cref="Environment.Exit"/> waits for the handlers of <c>ProcessExit</c>, while all other threads go on.
/// </summary>
internal static class ProcessEnd
{
    /// <summary>The exit code of a process that its supervisor must restart.</summary>
    internal const int StartAgain = 3;

    private static readonly TimeSpan WriteMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Time for the runtime to print an unhandled exception, and for the application's handlers to report it.</summary>
    private static readonly TimeSpan CrashMax = TimeSpan.FromSeconds(5);

    private static int _watchesCrashes;

    /// <summary>Writes the reason to standard error, because the log may be too slow, and exits with <see cref="StartAgain"/>.</summary>
    internal static void Now(string reason)
    {
        try
        {
            // A pipe that nobody reads blocks its writer.
            var writing = Task.Factory.StartNew(
                () => Console.Error.WriteLine(reason), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            writing.Wait(WriteMax);
        }
        finally
        {
            Exit();
        }
    }

    /// <summary>Makes process 1 end after an unhandled exception, for which the runtime raises the same signal.</summary>
    internal static void EnsureAfterCrash()
    {
        if (Environment.ProcessId != 1 || Interlocked.Exchange(ref _watchesCrashes, 1) == 1) return;
        AppDomain.CurrentDomain.UnhandledException += (_, _) => new Thread(ExitLater) { IsBackground = true }.Start();

        static void ExitLater()
        {
            Thread.Sleep(CrashMax);
            Exit();
        }
    }

    private static void Exit()
    {
        try
        {
            if (OperatingSystem.IsWindows()) _ = TerminateProcess(process: -1, StartAgain);
            else ExitOnUnix(StartAgain);
        }
        finally
        {
            // Only reached if the system lacks the function.
            Environment.FailFast("The process could not exit.");
        }
    }

    [DllImport("libc", EntryPoint = "_exit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern void ExitOnUnix(int status);

    /// <summary>The handle -1 stands for the current process.</summary>
    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int TerminateProcess(nint process, uint exitCode);
}
