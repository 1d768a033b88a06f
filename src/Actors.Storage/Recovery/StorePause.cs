namespace Actors.Storage;

/// <summary>What an operator does with a paused store. See src/Actors.Runtime/Pausing/README.md.</summary>
internal sealed class StorePause(RecordStore store)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Asks all databases, because another silo may have resumed them a moment ago.</summary>
    /// <exception cref="MemberUnavailableException">One does not answer.</exception>
    internal async Task<bool> ReadAsync(CancellationToken cancellationToken)
        => (await FindPausedAsync(cancellationToken).ConfigureAwait(false)).Count > 0;

    /// <summary>Returns false if no database was paused.</summary>
    /// <exception cref="MemberUnavailableException">One does not answer. Nothing was changed.</exception>
    internal async Task<bool> ResumeAsync(CancellationToken cancellationToken)
    {
        var paused = await FindPausedAsync(cancellationToken).ConfigureAwait(false);
        var wasPaused = paused.Count > 0;

        // A recovery in between has another epoch, so the change does nothing.
        while (paused.Count > 0)
        {
            foreach (var (member, epoch) in paused) await member.ResumeAsync(epoch.Number, cancellationToken).ConfigureAwait(false);
            paused = [.. paused.Select(one => (one.Member, Epoch: one.Member.Epoch!)).Where(one => one.Epoch.IsPaused)];
        }

        return wasPaused;
    }

    internal async Task<IReadOnlyList<DueGroup>> CountDueAsync(CancellationToken cancellationToken)
    {
        var counting = store.Map.MemberIds.Select(id => MemberOf(id).CountDueAsync(cancellationToken));
        return DueGroup.Merge((await Task.WhenAll(counting).ConfigureAwait(false)).SelectMany(groups => groups));
    }

    private async Task<List<(IStoreMember Member, DatabaseEpoch Epoch)>> FindPausedAsync(CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(store.Map.MemberIds.Select(id => AskAsync(id, cancellationToken))).ConfigureAwait(false);
        return [.. answers.Where(answer => answer.Epoch.IsPaused)];
    }

    private async Task<(IStoreMember Member, DatabaseEpoch Epoch)> AskAsync(string id, CancellationToken cancellationToken)
    {
        var member = MemberOf(id);
        try
        {
            var refresh = member.RefreshAsync(cancellationToken);
            return (member, (await refresh.WaitAsync(AnswerTimeout, TimeProvider.System, cancellationToken).ConfigureAwait(false)).Epoch);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MemberUnavailableException($"The database {id} does not answer: {exception.Message.TrimEnd('.')}.", exception);
        }
    }

    private IStoreMember MemberOf(string id) => store.Growth.Views.Find(id)?.Member
        ?? throw new MemberUnavailableException($"The database {id} is a member of the store, but this silo has not opened it.");
}

/// <summary>A request needs all databases, and one cannot be asked.</summary>
internal sealed class MemberUnavailableException(string message, Exception? inner = null) : Exception(message, inner);
