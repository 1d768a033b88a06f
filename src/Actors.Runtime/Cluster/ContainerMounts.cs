using System.Text.RegularExpressions;

namespace Actors.Cluster;

/// <summary>Decides from the mounts of Linux what a folder is on, and whether it outlives its container.</summary>
internal static partial class ContainerMounts
{
    /// <summary>Whether the folder is lost when its container is replaced.</summary>
    /// <param name="folder">A full path without links.</param>
    /// <param name="mountInfo">The lines of /proc/self/mountinfo. See proc_pid_mountinfo(5).</param>
    internal static bool IsEphemeral(string folder, IEnumerable<string> mountInfo)
    {
        if (FindMount(folder, mountInfo) is not { } nearest) return true;

        var isOwnFileSystem = nearest.Place == "/";
        var isEmptyDir = nearest.Source.Contains("/kubernetes.io~empty-dir/", StringComparison.Ordinal);
        var isAnonymousVolume = AnonymousVolume().IsMatch(nearest.Source);
        var endsWithContainer = isOwnFileSystem || isEmptyDir || isAnonymousVolume;
        return endsWithContainer || nearest.IsInMemory;
    }

    /// <summary>Whether the folder is lost when the machine restarts.</summary>
    internal static bool IsInMemory(string folder, IEnumerable<string> mountInfo) => FindMount(folder, mountInfo) is { IsInMemory: true };

    internal static bool IsNetworkShare(string folder, IEnumerable<string> mountInfo)
        => FindMount(folder, mountInfo)?.Type is "nfs" or "nfs4" or "cifs" or "smb3" or "smbfs";

    /// <summary>Buckets are mounted this way, and so are some local disks. Those on a block device have the type fuseblk.</summary>
    internal static bool IsFuse(string folder, IEnumerable<string> mountInfo)
        => FindMount(folder, mountInfo) is { Place: not "/" } mount && mount.Type.Split('.')[0] == "fuse";

    // Of two mounts at one place, the later hides the earlier.
    private static Mount? FindMount(string folder, IEnumerable<string> mountInfo)
        => mountInfo.Select(Parse).OfType<Mount>().Where(mount => mount.Contains(folder))
            .OrderBy(mount => mount.Place.Length).LastOrDefault();

    private static Mount? Parse(string line)
    {
        if (line.Split(" - ") is not [var head, var tail]) return null;
        if (head.Split(' ') is not [_, _, _, var source, var place, ..]) return null;
        var unescaped = Escape().Replace(place, octal => $"{(char)Convert.ToInt32(octal.Value[1..], 8)}");
        return new Mount(source, unescaped, Type: tail.Split(' ')[0]);
    }

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Escape();

    /// <summary>What an image's VOLUME gets from Docker or containerd without a mount. The next container gets another one.</summary>
    [GeneratedRegex("/volumes/[0-9a-f]{64}(/_data)?$")]
    private static partial Regex AnonymousVolume();

    private sealed record Mount(string Source, string Place, string Type)
    {
        internal bool IsInMemory => Type is "tmpfs" or "ramfs";

        internal bool Contains(string folder) => $"{folder}/".StartsWith($"{Place.TrimEnd('/')}/", StringComparison.Ordinal);
    }
}
