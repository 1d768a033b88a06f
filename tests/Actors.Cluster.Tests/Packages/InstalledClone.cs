using Actors.Tests.Support;

[assembly: AssemblyFixture(typeof(Actors.Cluster.Tests.Packages.InstalledClone))]

namespace Actors.Cluster.Tests.Packages;

/// <summary>A machine on which the first commands of "Getting started" have cloned and installed Actors.</summary>
public sealed class InstalledClone : IAsyncLifetime
{
    internal const int InstallCommands = 2;

    private readonly UserMachine _machine = new();
    private readonly Lock _lock = new();
    private Task<string>? _installation;

    internal static string[] Commands { get; } =
    [
        .. new MarkdownPage("docs/getting-started.md").BlocksIn("sh")
            .SelectMany(block => block.Code.Split('\n', StringSplitOptions.RemoveEmptyEntries)),
    ];

    /// <summary>What the installation has printed.</summary>
    internal string Output { get; private set; } = "";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    /// <summary>Installs at the first call. A fixture cannot skip, so its tests call this.</summary>
    internal async Task<UserMachine> InstallAsync()
    {
        Requires.Linux("bash", "git", "tar");
        Assert.SkipUnless(Path.Exists(Path.Combine(Repository.Root, ".git")), "This is no git work tree.");

        // The origin has the files as they are now, so the test also covers changes that are not committed.
        var createOrigin = $"""
            mkdir origin
            (cd '{Repository.Root}' && git ls-files -z -co --exclude-standard | tar -c --null -T - --ignore-failed-read) | tar -x -C origin
            git -C origin init -q && git -C origin add -A
            git -C origin -c user.name=test -c user.email=test@example.com commit -qm all
            """;
        var install = Commands.Take(InstallCommands)
            .Select(line => line.Replace("URL", "\"file://$PWD/origin\"", StringComparison.Ordinal));
        lock (_lock) _installation ??= _machine.RunAsync(string.Join('\n', install.Prepend(createOrigin)), Cancel);
        Output = await _installation;
        return _machine;
    }
}
