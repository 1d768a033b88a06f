using Actors.Records;
using Actors.Security;

namespace Actors.Locks;

/// <content>Releases. Those that may be answered early are kept in <see cref="EarlyReleases"/>.</content>
internal sealed partial class LockGrain
{
    public async Task<LockReply> ReleaseAsync(ReleaseLock command, CancellationToken cancellationToken)
    {
        if (LockRules.Validate(command) is { } invalid) return Refuse(invalid);

        // An earlier activation may have granted the request, with its commit still running.
        if (!LockMachine.IsKnown(Cell.Image.State, command.LeaseId)) await Cell.FenceAsync(image => LockMachine.Create(image, _options));
        if (!LockMachine.IsKnown(Cell.Image.State, command.LeaseId))
        {
            if (_memory.Find(command.LeaseId) is { } past) return past.IsReleased ? LockReply.Done.Instance : Refuse(past.Answer);

            if (!CalledBy.Current.Owns(_queue.Find(command.LeaseId)?.By)) return Refuse(LockRefusals.NotYours);

            // A delayed poll of this request may still arrive. It must not be granted, because no caller would release the lock.
            if (await RemoveAsync(command.LeaseId, LockRefusals.Cancelled)) return LockReply.Done.Instance;
            _memory.Add(command.LeaseId, new EndedRequest(LockRefusals.Cancelled));
        }

        if (command.Early && TryReleaseEarly(command.LeaseId)) return LockReply.Done.Instance;
        return await ApplyAsync(draft => LockMachine.Release(draft, command));
    }

    /// <summary>Only for leases of a session, which can be asked if the release is lost, and only while there are no waiters.</summary>
    private bool TryReleaseEarly(string leaseId)
    {
        if (HasWaiters || _options.ReleaseLag == TimeSpan.Zero) return false;
        var lease = Cell.Image.State?.Holders.FirstOrDefault(lease => lease.Id == leaseId);
        if (lease is not { Session: not null, Revocation: null } || !CalledBy.Current.Owns(lease.By)) return false;
        _memory.Add(leaseId, new EndedRequest(LockRefusals.LeaseEnded(LockEnd.Released), IsReleased: true, LockMemory.HashOwner(lease.Owner)));
        _released.Add(leaseId);
        return true;
    }

    /// <summary>A linearizable read. It does not show the leases that were released early.</summary>
    private Task<T> ReadAsync<T>(Func<RecordImage<LockState>, Moment, T> read)
    {
        if (_released.Leases.Count > 0) _ = AdvanceAsync();
        return Cell.ReadAsync(read);
    }

    /// <summary>Writes the early releases before the activation ends. If this fails, they are lost as in a crash.</summary>
    private async Task WriteReleasedAsync(CancellationToken cancellationToken)
    {
        if (_released.Leases.Count == 0) return;
        var turn = new LockContext(null, 0, _released.Leases);
        Task writing = Cell.ExecuteAsync((image, now) => LockMachine.Advance(new LockDraft(image, turn, _options, now))).WaitAsync(cancellationToken);
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _released.Remove(_released.Leases);
    }
}
