using System.Diagnostics;

namespace Actors.Tests.Support;

/// <summary>Runs programs of a folder under tests/ that has its own package.json.</summary>
public sealed class NodeJs(string folder)
{
    private readonly string _folder = Path.Combine(Repository.Root, "tests", folder);

    /// <summary>Why tests have to be skipped, or null.</summary>
    public string? Missing => ServerBinaries.IsOnPath("node") && Directory.Exists(Path.Combine(_folder, "node_modules"))
        ? null
        : $"Needs Node.js 20 and 'npm ci' in {Repository.Relative(_folder)}.";

    /// <summary>Runs a program, and throws with its output if it fails.</summary>
    public async Task RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        using var process = Process.Start(new ProcessStartInfo("node", arguments)
        {
            WorkingDirectory = _folder,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        })!;
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            var errors = await process.StandardError.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            if (process.ExitCode != 0) throw new InvalidOperationException($"node {string.Join(' ', arguments)}\n{await output}{errors}");
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }
}
