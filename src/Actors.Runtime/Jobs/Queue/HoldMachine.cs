using Actors.Locks;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Decides how many jobs leave the lane of a lock.</summary>
internal static class HoldMachine
{
    /// <summary>Returns how many further jobs of a class should claim the lock now.</summary>
    /// <param name="found">The lock. It lists its waiters if the lane is stalled.</param>
    /// <param name="demand">The class.</param>
    /// <param name="taken">The jobs of all classes that silos have taken for this lock. Some hold it already.</param>
    /// <param name="isStalled">Whether no job has left the lane for a while.</param>
    public static int RoomOf(LockDescription found, JobDemand demand, IReadOnlyList<TakenJob> taken, bool isStalled)
    {
        var holders = found.Holders.Select(holder => holder.Claimant).ToHashSet();
        List<TakenJob> arriving = [.. taken.Where(job => !holders.Contains(ClaimantOf(job)))];
        var free = SizeOf(found, demand.HoldPermits!.Value) - found.Holders.Length - (found.Waiting ?? 0) - arriving.Count;
        if (free > 0) return free;

        // Sagas, processes and the classes of other silos could pass the lane again and again. So its first job joins their line.
        if (!isStalled || arriving.Exists(job => job.Name == demand.Name)) return 0;
        if (found.Waiting > found.Waiters.Length) return 0;
        if (found.Waiters.Any(waiter => IsOwn(waiter.Claimant))) return 0;
        return found.Waiters.IsEmpty && holders.All(IsOwn) ? 0 : 1;

        bool IsOwn(string? claimant) => claimant?.StartsWith($"{SagaKeys.Kind(demand.Name)}/", StringComparison.Ordinal) is true;
    }

    /// <summary>Whether a semaphore is in use with another size than a class declares.</summary>
    public static bool NeedsResize(LockDescription found, int permits)
        => permits > 1 && found.Mode == LockMode.Semaphore && found.Permits != permits;

    private static string ClaimantOf(TakenJob job) => $"{SagaKeys.Kind(job.Name)}/{job.Id}";

    /// <summary>One permit is an exclusive lock. A lock that is held in the other mode would refuse the claim, so it has no room.</summary>
    private static int SizeOf(LockDescription found, int permits)
    {
        if (found.Holders.IsEmpty) return permits;
        var isSemaphore = found.Mode == LockMode.Semaphore;
        return isSemaphore && permits > 1 ? found.Permits ?? permits : 0;
    }
}
