using Actors.Records;

namespace Actors.Leases;

/// <summary>What all leases have in common after a restore of the store. See "After a restore" in README.md.</summary>
internal static class Recovery
{
    /// <summary>Why a void lease has ended.</summary>
    internal const string Reason = "The store was restored from a backup.";

    // The time left is an estimate: the hold can end earlier or later.
    private static readonly TimeSpan CheckMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CheckMax = TimeSpan.FromSeconds(1);

    /// <summary>When a grain with waiters looks again whether the hold has ended; null if there is no hold.</summary>
    internal static TimeSpan? NextCheck(Moment now)
        => now.IsOnHold ? TimeSpan.FromTicks(Math.Clamp(now.HoldLeft.Ticks, CheckMin.Ticks, CheckMax.Ticks)) : null;
}
