using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Kubernetes;

/// <summary>Runs Helm, kubectl and commands of pods in a home folder of their own, so that they never see the user's clusters.</summary>
internal sealed class Tools : IDisposable
{
    private static string? _helmVersion;

    public static string Chart { get; } = Path.Combine(Repository.Root, "deploy", "helm", "actors");

    public string Home { get; } = Directory.CreateTempSubdirectory("actors-kubernetes-").FullName;

    public string Kubeconfig => Path.Combine(Home, "kubeconfig");

    /// <summary>Writes a file into the home folder, and returns its path.</summary>
    public string Write(string name, string text)
    {
        var path = Path.Combine(Home, name);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>Writes the chart 'shop', which depends on a copy of ours, and returns its folder.</summary>
    public string WriteParent(string dependencies, string values)
    {
        Requires.Posix("helm");
        foreach (var file in Directory.GetFiles(Chart, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(Home, "shop", "charts", "actors", Path.GetRelativePath(Chart, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }

        Write("shop/Chart.yaml", $"{{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{dependencies}]}}");
        return Path.GetDirectoryName(Write("shop/values.yaml", values))!;
    }

    /// <summary>Skips a test of the schema's messages with an older Helm, which words them differently.</summary>
    public async Task RequireHelm4Async()
    {
        _helmVersion ??= await RunAsync("helm", "version", "--short");
        Assert.SkipWhen(_helmVersion.StartsWith("v3.", StringComparison.Ordinal), "This test needs Helm 4.");
    }

    /// <summary>Runs a command that must succeed, and returns what it printed.</summary>
    public async Task<string> RunAsync(params string[] command)
    {
        var (code, output) = await TryAsync(command);
        Assert.True(code == 0, $"'{string.Join(' ', command)}' ended with {code}:\n{output}");
        return output;
    }

    public async Task<(int Code, string Output)> TryAsync(string[] command, IReadOnlyDictionary<string, string>? variables = null)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Home,
        };
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        start.Environment["HOME"] = Home;
        start.Environment["KUBECONFIG"] = Kubeconfig;
        foreach (var (name, value) in variables ?? new Dictionary<string, string>()) start.Environment[name] = value;

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(TimeSpan.FromMinutes(3));
        using var process = Process.Start(start)!;
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(deadline.Token);
            var errors = process.StandardError.ReadToEndAsync(deadline.Token);
            await process.WaitForExitAsync(deadline.Token);
            return (process.ExitCode, await output + await errors);
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }

    public void Dispose() => Directory.Delete(Home, recursive: true);
}
