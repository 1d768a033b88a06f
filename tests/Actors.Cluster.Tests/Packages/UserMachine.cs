using System.Diagnostics;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>
/// A folder outside the repository, and a shell in it that gets Actors from packages only. Other packages come from where this machine has
/// them.
/// </summary>
internal sealed class UserMachine : IAsyncDisposable
{
    // "start" runs a server as in a terminal of its own, until it is ready. "stop" is Ctrl+C there.
    private const string Terminal = """
        node=
        start() {
            set -m
            : >node.log  # The new process empties it too late to hide that an earlier one was ready.
            "$@" >node.log 2>&1 &
            node=$!
            set +mx
            until grep '^Actors is ready' node.log; do kill -0 $node || { cat node.log; exit 1; }; sleep 0.1; done
            set -x
        }
        stop() {
            [ -z "$node" ] || { kill -TERM -- -$node; wait $node || true; }
            node=
        }
        trap stop EXIT

        """;

    private static readonly TimeSpan ScriptTimeout = TimeSpan.FromMinutes(9);

    private static readonly string Home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);

    // The user's settings name the package sources of this machine.
    private static readonly string Settings = Path.Combine(".nuget", "NuGet", "NuGet.Config");

    private readonly Dictionary<string, string> _variables;

    public UserMachine()
    {
        _variables = new Dictionary<string, string>
        {
            ["DOTNET_CLI_HOME"] = Path.Combine(Folder, "home"),
            ["XDG_DATA_HOME"] = Path.Combine(Folder, "home", "data"),
            ["NUGET_PACKAGES"] = Path.Combine(Folder, "home", "packages"),
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["TreatWarningsAsErrors"] = "true",

            // As in QuickBuild.targets: most of what runs here is MSBuild and the compiler.
            ["DOTNET_gcConcurrent"] = "0",
            ["DOTNET_GCgen0size"] = "4000000",
            // PostgreSQL runs as another user, who cannot enter the folder.
            ["ACTORS_LOCAL"] = $"{Folder}-cluster",
            ["ACTORS_LOCAL_PORT"] = $"{Port}",
            ["Actors__Http__Urls"] = $"http://127.0.0.1:{Port}",
        };

        var settings = Path.Combine(Home, Settings);
        OriginalSettings = File.Exists(settings) ? File.ReadAllText(settings) : "<configuration />";
        Directory.CreateDirectory(Path.GetDirectoryName(SettingsFile)!);
        File.WriteAllText(SettingsFile, OriginalSettings);

        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? Path.Combine(Home, ".nuget", "packages");
        File.WriteAllText(Path.Combine(Folder, "nuget.config"), $"""
            <configuration>
              <fallbackPackageFolders><add key="machine" value="{cache}" /></fallbackPackageFolders>
            </configuration>
            """);
    }

    /// <summary>The first of three free ports in a row.</summary>
    public int Port { get; } = ThreePorts();

    public string Folder { get; } = Directory.CreateTempSubdirectory("actors-user-").FullName;

    /// <summary>The user's global NuGet settings.</summary>
    public string SettingsFile => Path.Combine(Folder, "home", Settings);

    public string OriginalSettings { get; }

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
        var start = new ProcessStartInfo("bash", ["-euo", "pipefail", "-c", $"exec >'{log}' 2>&1 </dev/null\n{Terminal}set -x\n{script}"])
        {
            WorkingDirectory = Folder,
        };
        foreach (var name in start.Environment.Keys.Where(IsOfTheTestRun).ToList()) start.Environment.Remove(name);
        foreach (var (name, value) in _variables) start.Environment[name] = value;
        using var shell = Process.Start(start)!;
        try
        {
            await shell.WaitForExitAsync(cancellationToken).WaitAsync(ScriptTimeout, cancellationToken);
        }
        finally
        {
            if (!shell.HasExited) shell.Kill(entireProcessTree: true);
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
