using System.Diagnostics;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>
/// A folder outside the repository, and a shell in it that gets Actors from packages only. Other packages come from where this machine has
/// them.
/// </summary>
public sealed class UserMachine : IAsyncLifetime
{
    private static readonly string Home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    // The user's settings name the package sources of this machine.
    private static readonly string Settings = Path.Combine(".nuget", "NuGet", "NuGet.Config");

    private readonly Dictionary<string, string> _variables;

    public UserMachine()
    {
        _variables = new Dictionary<string, string>
        {
            ["DOTNET_CLI_HOME"] = Path.Combine(Folder, "home"),
            ["NUGET_PACKAGES"] = Path.Combine(Folder, "home", "packages"),
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["TreatWarningsAsErrors"] = "true",
            // PostgreSQL runs as another user, who cannot enter the folder.
            ["ACTORS_LOCAL"] = $"{Folder}-cluster",
            ["ACTORS_LOCAL_PORT"] = $"{Port}",
            ["Actors__Http__Urls"] = $"http://127.0.0.1:{Port}",
        };
    }

    /// <summary>The first of three free ports in a row.</summary>
    public int Port { get; } = ThreePorts();

    /// <summary>The packages, in a version that no cache has. It is a stable one, so packing fails if one depends on a prerelease.</summary>
    public string Packages => Path.Combine(Folder, "packages");

    private static bool HasShell => !OperatingSystem.IsWindows() && ServerBinaries.IsOnPath("bash");

    private string Folder { get; } = Directory.CreateTempSubdirectory("actors-user-").FullName;

    public async ValueTask InitializeAsync()
    {
        // A fixture cannot skip. Its tests do.
        if (!HasShell) return;

        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        Directory.CreateDirectory(Path.Combine(Folder, "home", ".nuget", "NuGet"));
        var settings = Path.Combine(Home, Settings);
        if (File.Exists(settings)) File.CreateSymbolicLink(Path.Combine(Folder, "home", Settings), settings);
        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? Path.Combine(Home, ".nuget", "packages");
        await File.WriteAllTextAsync(Path.Combine(Folder, "nuget.config"), $"""
            <configuration>
              <packageSources><add key="actors" value="{Packages}" /></packageSources>
              <fallbackPackageFolders><add key="machine" value="{cache}" /></fallbackPackageFolders>
            </configuration>
            """);
        var version = $"0.1.{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";
        await RunAsync(
            $"dotnet pack '{Repository.Root}/Actors.sln' --no-build -c {configuration} -o packages -p:Version={version} -nologo -v quiet",
            TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        var hasCluster = Directory.Exists(_variables["ACTORS_LOCAL"]);
        if (hasCluster) await RunAsync($"bash '{Repository.Root}/deploy/local/down'", CancellationToken.None);
        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>Runs a script in bash. Returns what it printed.</summary>
    public async Task<string> RunAsync(string script, CancellationToken cancellationToken)
    {
        Requires.Posix("bash");

        // Not through a pipe: servers of the SDK, which go on running, would keep it open.
        var log = Path.Combine(Folder, $"{Guid.NewGuid():N}.log");
        var start = new ProcessStartInfo("bash", ["-euo", "pipefail", "-c", $"exec >'{log}' 2>&1 </dev/null\nset -x\n{script}"]) { WorkingDirectory = Folder };
        foreach (var name in start.Environment.Keys.Where(IsOfTheTestRun).ToList()) start.Environment.Remove(name);
        foreach (var (name, value) in _variables) start.Environment[name] = value;
        using var shell = Process.Start(start)!;
        try
        {
            await shell.WaitForExitAsync(cancellationToken);
        }
        finally
        {
            shell.Kill(entireProcessTree: true);
        }

        var output = await File.ReadAllTextAsync(log, CancellationToken.None);
        return shell.ExitCode == 0 ? output : throw new InvalidOperationException($"The script ended with exit code {shell.ExitCode}:\n{output}");
    }

    private static int ThreePorts()
    {
        while (true)
        {
            var first = LoopbackPorts.Next();
            if (LoopbackPorts.Next() == first + 1 && LoopbackPorts.Next() == first + 2) return first;
        }
    }

    private static bool IsOfTheTestRun(string variable) => variable.StartsWith("MSBUILD", StringComparison.Ordinal)
        || variable.StartsWith("TESTINGPLATFORM", StringComparison.OrdinalIgnoreCase);
}
