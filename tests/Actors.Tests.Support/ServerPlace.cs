namespace Actors.Tests.Support;

/// <summary>The host that a server runs on.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Namespace">The network namespace that is this host; null for the one that the test runs in.</param>
/// <param name="Disk">The folder that is its disk; null for the one of temporary files.</param>
public sealed record ServerPlace(string Address, string? Namespace = null, string? Disk = null)
{
    private const string Memory = "/dev/shm";

    /// <summary>This host, for nobody else to reach.</summary>
    public static ServerPlace Loopback { get; } = new("127.0.0.1");

    /// <summary>This host with its disk in memory, if Linux offers that much room there. Otherwise <see cref="Loopback"/>.</summary>
    public static ServerPlace InMemory(long bytes)
    {
        var hasRoom = OperatingSystem.IsLinux() && Directory.Exists(Memory) && new DriveInfo(Memory).AvailableFreeSpace >= bytes;
        return hasRoom ? Loopback with { Disk = Memory } : Loopback;
    }

    internal bool IsInMemory => Disk == Memory;

    internal string NewFolder(string name) => Disk switch
    {
        null => Directory.CreateTempSubdirectory($"actors-{name}-").FullName,
        Memory => Directory.CreateDirectory(Path.Combine(Disk, $"actors-{name}-{Guid.NewGuid():N}")).FullName,
        _ => Directory.CreateDirectory(Path.Combine(Disk, name)).FullName,
    };

    /// <summary>What to put before a command for it to run there: it becomes the command, under the same process id.</summary>
    internal IReadOnlyList<string> Entering => Namespace is null ? [] : ["ip", "netns", "exec", Namespace];
}
