using Microsoft.Extensions.Configuration;

namespace Actors.Cluster;

/// <summary>Asks the operating system what a folder is on. Each takes a full path, which need not exist yet.</summary>
internal static class StoreDisk
{
    private const string MountInfo = "/proc/self/mountinfo";

    // As many as Linux follows.
    private const int LinksMax = 40;

    /// <summary>Whether this process is in a container, and the folder is lost with it.</summary>
    internal static bool LacksVolume(string folder, IConfiguration configuration)
    {
        // Microsoft's images set the first variable, and Kubernetes sets the second in every container.
        var isInContainer = configuration["DOTNET_RUNNING_IN_CONTAINER"]?.ToUpperInvariant() is "TRUE" or "1"
            || !string.IsNullOrEmpty(configuration["KUBERNETES_SERVICE_HOST"]);
        return isInContainer && HasMounts && ContainerMounts.IsEphemeral(WithoutLinks(folder, LinksMax), File.ReadAllLines(MountInfo));
    }

    /// <summary>Returns why no folder of this platform can keep a store, or null. Its mounts look like local disks.</summary>
    internal static string? ExplainPlatform(IConfiguration configuration)
    {
        if (configuration["AWS_EXECUTION_ENV"] == "AWS_ECS_FARGATE") return "AWS Fargate deletes the volumes of a task with that task.";
        if (string.IsNullOrEmpty(configuration["WEBSITE_INSTANCE_ID"])) return null;
        return "The only lasting folder of Azure App Service is on a network share, where SQLite can damage its file.";
    }

    internal static bool IsFuse(string folder)
        => HasMounts && ContainerMounts.IsFuse(WithoutLinks(folder, LinksMax), File.ReadAllLines(MountInfo));

    internal static bool IsInMemory(string folder)
        => HasMounts && ContainerMounts.IsInMemory(WithoutLinks(folder, LinksMax), File.ReadAllLines(MountInfo));

    internal static bool IsNetworkShare(string folder)
    {
        if (HasMounts) return ContainerMounts.IsNetworkShare(WithoutLinks(folder, LinksMax), File.ReadAllLines(MountInfo));
        if (OperatingSystem.IsWindows()) return IsUnc(folder) || IsNetworkDrive(folder.TrimStart('\\', '?', '.'));

        var existing = new DirectoryInfo(folder);
        while (existing is { Exists: false, Parent: { } parent }) existing = parent;
        return new DriveInfo(existing.FullName).DriveType == DriveType.Network;
    }

    /// <summary>Whether a path of Windows names a server. The prefixes <c>\\?\</c> and <c>\\.\</c> alone name a local device.</summary>
    internal static bool IsUnc(string path)
    {
        if (path is not ['\\', '\\', .. var rest]) return false;
        return rest is not ['?' or '.', '\\', .. var device] || device.StartsWith(@"UNC\", StringComparison.OrdinalIgnoreCase);
    }

    private static bool HasMounts => OperatingSystem.IsLinux() && File.Exists(MountInfo);

    private static bool IsNetworkDrive(string path)
        => path is [var drive, ':', ..] && new DriveInfo($"{drive}").DriveType == DriveType.Network;

    private static string WithoutLinks(string folder, int linksLeft)
    {
        if (linksLeft == 0 || Path.GetDirectoryName(folder) is not { } parent) return folder;
        var resolvedParent = WithoutLinks(parent, linksLeft);
        var own = new DirectoryInfo(Path.Combine(resolvedParent, Path.GetFileName(folder)));
        if (!Path.Exists(own.FullName) || own.LinkTarget is not { } target) return own.FullName;
        return WithoutLinks(Path.TrimEndingDirectorySeparator(Path.GetFullPath(target, resolvedParent)), linksLeft - 1);
    }
}
