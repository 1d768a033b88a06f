using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

/// <summary>A reader's shell in an empty folder. Variables and functions last from one command to the next.</summary>
internal sealed class Terminal : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Uri _server;
    private readonly Process _shell;

    internal Terminal(Uri server)
    {
        _server = server;
        var start = new ProcessStartInfo("bash", ["-euo", "pipefail"])
        {
            WorkingDirectory = Directory.CreateDirectory(_folder.Combine("work")).FullName,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["PATH"] = $"{InstallCommand()}:{start.Environment["PATH"]}";
        start.Environment["XDG_CONFIG_HOME"] = _folder.Path;
        start.Environment["ACTORS_URL"] = server.ToString();
        _shell = Process.Start(start)!;
    }

    /// <summary>Returns what the commands print. Throws if one of them fails.</summary>
    internal async Task<string> RunAsync(string commands)
    {
        var script = _folder.Combine("commands");
        var output = _folder.Combine("output");
        var errors = _folder.Combine("errors");
        var local = commands.Replace("localhost:7400", _server.Authority).Replace("127.0.0.1:7400", _server.Authority);

        // A response that is discarded must not be an error.
        await File.WriteAllTextAsync(script, local.Replace("-o /dev/null", "--fail --show-error -o /dev/null"));

        await _shell.StandardInput.WriteLineAsync($"source '{script}' >'{output}' 2>'{errors}' </dev/null; echo done");
        await _shell.StandardInput.FlushAsync();
        var ended = await _shell.StandardOutput.ReadLineAsync().WaitAsync(Eventually.DefaultTimeout);

        var printed = await File.ReadAllTextAsync(output);
        if (ended is not null) return printed;

        throw new InvalidOperationException($"A command failed:\n{commands}\n{printed}\n{await File.ReadAllTextAsync(errors)}");
    }

    public void Dispose()
    {
        _shell.Kill(entireProcessTree: true);
        _shell.WaitForExit(Eventually.DefaultTimeout);
        _shell.Dispose();
        _folder.Dispose();
    }

    private string InstallCommand()
    {
        // Beside this test's own output: artifacts/bin/<project>/<configuration>/.
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Cli", output.Name, "actors.dll");
        var folder = Directory.CreateDirectory(_folder.Combine("bin")).FullName;
        var command = Path.Combine(folder, "actors");
        File.WriteAllText(command, $"#!/bin/sh\nexec dotnet '{program}' \"$@\"\n");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(command, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        return folder;
    }
}
