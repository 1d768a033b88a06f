using System.Diagnostics;
using System.Text;
using Actors.Tests.Support;

namespace Actors.Tests.Cli;

/// <summary>Runs bash scripts in a folder of their own, with <c>actors</c> on the path.</summary>
internal sealed class Script : IDisposable
{
    private readonly TempFolder _folder = new();

    internal TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    public void Dispose() => _folder.Dispose();

    /// <summary>Returns standard output and error together.</summary>
    internal async Task<string> RunAsync(Uri server, string script)
    {
        Requires.Linux("bash");
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Cli", output.Name, "actors.dll");
        var setup = $"""
            exec 2>&1 </dev/null
            printf '#!/bin/sh\nexec dotnet "{program}" "$@"\n' > actors; chmod +x actors; PATH=$PWD:$PATH
            """;
        var start = new ProcessStartInfo("bash", ["-c", $"{setup}\n{script}"])
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardOutput = true,
            StandardOutputEncoding = Encoding.UTF8,
            Environment =
            {
                ["ACTORS_URL"] = server.AbsoluteUri,
                ["XDG_CONFIG_HOME"] = Directory.CreateDirectory(_folder.Combine("settings")).FullName,
            },
        };
        using var shell = Process.Start(start)!;
        using var deadline = new CancellationTokenSource(Timeout);
        await using var kill = deadline.Token.Register(() => shell.Kill(entireProcessTree: true));
        return await shell.StandardOutput.ReadToEndAsync(deadline.Token);
    }
}
