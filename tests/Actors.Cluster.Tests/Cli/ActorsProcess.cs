using System.Diagnostics;
using System.Text;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Cli;

/// <summary>The <c>actors</c> command as a process, as a script starts it.</summary>
internal sealed class ActorsProcess : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();

    private ActorsProcess(Process process)
    {
        _process = process;
        process.OutputDataReceived += (_, line) => Keep(_output, line.Data);
        process.ErrorDataReceived += (_, line) => Keep(_errors, line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>The path of the program, as it was built beside these tests.</summary>
    internal static string Program
    {
        get
        {
            var output = new DirectoryInfo(AppContext.BaseDirectory);
            var program = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Cli", output.Name, "actors.dll");
            return File.Exists(program) ? program : throw new InvalidOperationException($"'{program}' is missing. Reference its project.");
        }
    }

    internal int Id => _process.Id;

    internal StreamWriter Input => _process.StandardInput;

    internal string Output => Read(_output);

    internal string Errors => Read(_errors);

    internal static ActorsProcess Start(Uri server, params string[] arguments) => Start("dotnet", [Program, .. arguments], server);

    /// <summary>Starts another program that knows the server too.</summary>
    internal static ActorsProcess Start(string program, string[] arguments, Uri server)
    {
        Tier.RequireSecond("the command as a process");
        if (InheritsIgnoredSignals())
        {
            arguments = ["--default-signal=HUP,INT,QUIT", program, .. arguments];
            program = "env";
        }

        var start = new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["ACTORS_URL"] = server.AbsoluteUri;
        return new ActorsProcess(Process.Start(start)!);
    }

    /// <summary>Runs it to its end.</summary>
    internal static async Task<(int Code, string Output, string Errors)> RunAsync(Uri server, params string[] arguments)
    {
        using var process = Start(server, arguments);
        process.Input.Close();
        var code = await process.EndAsync();
        return (code, process.Output, process.Errors);
    }

    /// <summary>Waits until it has printed this.</summary>
    internal Task PrintsAsync(string text) => Eventually.HoldsAsync(() => _process.HasExited && !Output.Contains(text, StringComparison.Ordinal)
        ? throw new InvalidOperationException($"It ended with {_process.ExitCode} and did not print '{text}':\n{Output}\n{Errors}")
        : Task.FromResult(Output.Contains(text, StringComparison.Ordinal)));

    /// <summary>
    /// Waits until it has ended, and all that have its standard output too: its command, and whatever that has started. Returns the exit code.
    /// </summary>
    internal async Task<int> EndAsync()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(60));
        await _process.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    internal void Signal(string signal) => SignalTo(Id, signal);

    internal static void SignalTo(int process, string signal)
    {
        // The shell has kill built in. Minimal systems lack the program.
        using var kill = Process.Start("sh", ["-c", $"kill -s {signal} {process}"]);
        kill.WaitForExit();
    }

    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    /// <summary>Under nohup or in the background of a script, the tests and their children ignore signals that the tests send.</summary>
    private static bool InheritsIgnoredSignals()
    {
        const string Field = "SigIgn:";
        const ulong HangupInterruptQuit = 0b111;
        if (!OperatingSystem.IsLinux()) return false;

        var status = File.ReadLines("/proc/self/status").Single(line => line.StartsWith(Field, StringComparison.Ordinal));
        var ignored = Convert.ToUInt64(status[Field.Length..].Trim(), 16);
        return (ignored & HangupInterruptQuit) != 0;
    }

    private static void Keep(StringBuilder text, string? line)
    {
        lock (text) text.Append(line).Append(line is null ? "" : "\n");
    }

    private static string Read(StringBuilder text)
    {
        lock (text) return text.ToString();
    }
}
