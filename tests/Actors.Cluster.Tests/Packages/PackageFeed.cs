using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>A machine with a feed of the packages that <c>dotnet pack</c> creates, as a team has that publishes them itself.</summary>
public sealed class PackageFeed : IAsyncLifetime
{
    internal UserMachine Machine { get; } = new();

    /// <summary>No cache has their version. It is a stable one, so packing fails if a package depends on a prerelease.</summary>
    internal string Packages => Path.Combine(Machine.Folder, "packages");

    public async ValueTask InitializeAsync()
    {
        // A fixture cannot skip. Its tests do.
        if (OperatingSystem.IsWindows() || !ServerBinaries.IsOnPath("bash")) return;

        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
        var version = $"0.1.{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";
        await Machine.RunAsync(
            $"""
            dotnet pack '{Repository.Root}/Actors.sln' --no-build -c {configuration} -o packages -p:Version={version} -m:1 -nologo -v quiet
            dotnet nuget add source "$PWD/packages" --name actors --configfile nuget.config
            """,
            TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync() => Machine.DisposeAsync();
}
