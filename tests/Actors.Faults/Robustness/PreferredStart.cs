using System.Diagnostics;
using Actors.Tests.Support;

namespace Actors.Faults.Robustness;

/// <summary>
/// Starts a node ahead of the workloads, as if it had a machine of its own. A start runs mostly on one thread, which on two busy cores
/// would get a twentieth of one, and need minutes.
/// </summary>
internal static class PreferredStart
{
    internal static async Task RunAsync(NodeProcess node, CancellationToken cancellationToken)
    {
        node.Launch();
        await SetNicenessAsync(node, -10, cancellationToken);
        await node.ReadyAsync(cancellationToken);
        await SetNicenessAsync(node, 0, cancellationToken);
    }

    private static async Task SetNicenessAsync(NodeProcess node, int niceness, CancellationToken cancellationToken)
    {
        // Each thread has its own. The exit code says nothing, because a thread or the whole node can end meanwhile.
        using var renice = Process.Start("sh", ["-c", $"cd /proc/{node.ProcessId}/task && renice --priority {niceness} -p * >/dev/null"]);
        await renice.WaitForExitAsync(cancellationToken);
    }
}
