using System.Text.RegularExpressions;

namespace Actors.Cluster;

/// <summary>Decides from the mounts of a Linux container whether a folder outlives it.</summary>
internal static partial class ContainerMounts
{
    /// <summary>Whether the folder is lost when its container is replaced.</summary>
    /// <param name="folder">A full path without links.</param>
    /// <param name="mountInfo">The lines of /proc/self/mountinfo. See proc_pid_mountinfo(5).</param>
    internal static bool IsEphemeral(string folder, IEnumerable<string> mountInfo)
    {
        // Of two mounts at one place, the later hides the earlier.
        var mounts = mountInfo.Select(Parse).OfType<Mount>().Where(mount => mount.Contains(folder));
        if (mounts.OrderBy(mount => mount.Place.Length).LastOrDefault() is not { } nearest) return true;

        var isOwnFileSystem = nearest.Place == "/";
        var isInMemory = nearest.Type is "tmpfs" or "ramfs";
        var isEmptyDir = nearest.Source.Contains("/kubernetes.io~empty-dir/", StringComparison.Ordinal);
        return isOwnFileSystem || isInMemory || isEmptyDir || AnonymousVolume().IsMatch(nearest.Source);
    }

    private static Mount? Parse(string line)
    {
        if (line.Split(" - ") is not [var head, var tail]) return null;
        if (head.Split(' ') is not [_, _, _, var source, var place, ..]) return null;
        var unescaped = Escape().Replace(place, octal => $"{(char)Convert.ToInt32(octal.Value[1..], 8)}");
        return new Mount(source, unescaped, Type: tail.Split(' ')[0]);
    }

    [GeneratedRegex(@"\\[0-7]{3}")]
    private static partial Regex Escape();

    /// <summary>What an image's VOLUME gets without -v. The next 'docker run' gets another one.</summary>
    [GeneratedRegex("/volumes/[0-9a-f]{64}/_data$")]
    private static partial Regex AnonymousVolume();

    private sealed record Mount(string Source, string Place, string Type)
    {
        internal bool Contains(string folder) => $"{folder}/".StartsWith($"{Place.TrimEnd('/')}/", StringComparison.Ordinal);
    }
}
