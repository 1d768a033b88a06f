using System.Collections.Immutable;
using Actors.Leases;
using Actors.Storage;

namespace Actors.Tests.Sagas.Histories;

/// <summary>A lock that only sagas claim. The first claim in its queue is the holder.</summary>
internal sealed class HistoryLock(string name, HistorySilo silo) : IClaimedLockGrain
{
    private long _token = 1;

    internal ImmutableList<LockClaim> Queue { get; private set; } = [];

    public Task<ClaimReply> ClaimAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        var isNew = !Queue.Exists(other => other.Id == claim.Id);
        if (isNew) Queue = Queue.Add(claim);
        if (isNew && Queue.Count == 1) NotifyHolder();
        return Task.FromResult<ClaimReply>(Queue[0].Id == claim.Id ? new ClaimReply.Granted(_token) : new ClaimReply.Waiting());
    }

    public Task WithdrawAsync(LockClaim claim, CancellationToken cancellationToken)
        => silo.Post($"{claim.Key} withdraws from {name}", () => Task.FromResult(Remove(claim)));

    public Task<ImmutableArray<ClaimHolder>> FindBlockersAsync(CancellationToken cancellationToken)
        => Task.FromResult<ImmutableArray<ClaimHolder>>([.. Queue.Take(1).Select(one => new ClaimHolder(one.Id, one.Kind, one.Key))]);

    /// <summary>Tells the holder that it loses the lock. The holder then withdraws its claim.</summary>
    internal Task<Refusal?> BreakAsync()
    {
        var holder = Queue[0];
        return silo.CallAsync(KeyOf(holder), saga => saga.LoseAsync(holder.Id, "Broken.", CancellationToken.None));
    }

    /// <summary>Continues after a crash, or with the queue of a backup.</summary>
    internal void Restart(ImmutableList<LockClaim> queue)
    {
        Queue = queue;
        NotifyHolder();
    }

    private static RecordKey KeyOf(LockClaim claim) => RecordKey.Create(claim.Kind, claim.Key);

    private bool Remove(LockClaim claim)
    {
        var index = Queue.FindIndex(other => other.Id == claim.Id);
        if (index < 0) return false;
        Queue = Queue.RemoveAt(index);
        if (index > 0) return true;

        _token++;
        NotifyHolder();
        return true;
    }

    private void NotifyHolder()
    {
        if (Queue is [var holder, ..]) _ = silo.Post($"{name} notifies {holder.Key}", () => NotifyAsync(holder));
    }

    private async Task<bool> NotifyAsync(LockClaim holder)
    {
        var notice = silo.CallAsync(KeyOf(holder), saga => saga.NotifyAsync(holder.Id, CancellationToken.None));
        await ((Task)notice).ConfigureAwait(HistoryLoop.WithoutThrowing);
        if (notice.IsFaulted) NotifyHolder();
        return notice is { IsCompletedSuccessfully: true, Result: false } && Remove(holder);
    }
}
