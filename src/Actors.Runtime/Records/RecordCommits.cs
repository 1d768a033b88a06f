using System.Diagnostics;
using Actors.Storage;
using Actors.Telemetry;

namespace Actors.Records;

/// <summary>
/// The state of a record in memory. Applies commands at once, and commits all that arrive during a commit together with the next one.
/// Replies are sent when everything that they depend on is durable.
/// </summary>
/// <remarks>
/// Not thread-safe: everything runs on the owning grain's scheduler, and no await leaves it. Code between two awaits is atomic.
/// </remarks>
internal sealed class RecordCommits<TState>(
    RecordKey key, StoreRecords store, RecordType<TState> type, TimeProvider time, Action<Exception?> deactivate, Action? blocked)
    where TState : class
{
    private readonly RowWait _wait = new(key, time, blocked);
    private Facets _committedFacets;
    private RecordImage<TState> _newest;
    private List<PendingCommand<TState>> _waiting = [];

    /// <summary>The last committed state.</summary>
    internal RecordImage<TState> Committed { get; private set; }

    /// <summary>The newest applied state, which may not be durable yet.</summary>
    internal RecordImage<TState> Newest => _newest;

    /// <summary>The version of the last write that was sent, or of <see cref="Committed"/> if none is in progress.</summary>
    internal long SentVersion { get; private set; }

    /// <summary>The commits in progress; completed if there are none.</summary>
    internal Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Whether the state in memory can no longer be trusted.</summary>
    internal bool HasEnded { get; private set; }

    /// <summary>The characters of the committed state's text.</summary>
    internal int StoredLength { get; private set; }

    internal RecordClock Clock { get; } = new(time);

    internal CommitSignal Signal { get; } = new();

    internal int WaitingCount => _waiting.Count;

    /// <inheritdoc cref="RecordCell{TState}.BlockedSince"/>
    internal DateTimeOffset? BlockedSince => _wait.Since;

    /// <inheritdoc cref="RecordCell{TState}.Now"/>
    internal Moment Now => Clock.Now with
    {
        HoldLeft = store.HoldLeft(Committed.Epoch),
        IsPaused = store.IsPaused,
        StandsBy = store.StandsBy,
    };

    /// <summary>Starts with what was just read. Monotonic time starts at a timestamp after every commit in the snapshot.</summary>
    internal void Start(RecordSnapshot snapshot, long timestamp, TimeSpan lag)
    {
        Clock.Start(snapshot.Now, timestamp, lag);
        StoredLength = snapshot.Record?.State.Length ?? 0;
        var epoch = store.EpochOf(key);
        var loaded = snapshot.Record switch
        {
            null => new RecordImage<TState>(null, snapshot.Floor, epoch),
            { } record when type.Owns(record) => new RecordImage<TState>(type.Read(record, snapshot.Now), record.Version, epoch),
            { } record => new RecordImage<TState>(null, record.Version, epoch) { IsTaken = true },
        };
        Committed = loaded with { TokenFloor = Epochs.TokenFloorAt(snapshot.Now) };
        _committedFacets = snapshot.Record is { } stored ? new Facets(stored.Status, stored.Tags) : Facets.None;
        _newest = Committed;
        SentVersion = Committed.Version;
    }

    /// <summary>Reads the newest state, and replies when it is durable. While the row is held, reads the committed state instead.</summary>
    internal Task<T> ReadAsync<T>(Func<RecordImage<TState>, Moment, T> read)
        => ApplyAsync(new PendingCommand<TState, T>((image, now) => Decide.Keep<TState, T>(read(image, now)), null) { ReadsOnly = true });

    /// <summary>Applies a command to the newest state, and replies when everything that the reply depends on is durable.</summary>
    internal Task<TReply> ApplyAsync<TReply>(PendingCommand<TState, TReply> pending)
    {
        EndIfRecovered();
        if (HasEnded) return Task.FromException<TReply>(RecordFaults.Fenced(key, "the activation has ended"));
        if (pending.ReadsOnly && BlockedSince is not null) ReplyFromCommitted(pending);
        if (pending.Reply.IsCompleted) return pending.Reply;
        pending.Apply(type, ref _newest, Now);
        if (pending.Writes) pending.Span = CommitSpan.Start(key.Kind);
        if (!pending.Writes && _waiting.Count == 0 && Running.IsCompleted)
        {
            // No commit is in progress, so the reply only depends on committed state.
            pending.Complete();
            return pending.Reply;
        }

        _waiting.Add(pending);
        if (Running.IsCompleted) Running = RunAsync();
        return pending.Reply;
    }

    /// <summary>Ends the activation because another one has replaced it. All waiting commands fail.</summary>
    internal void End(RecordFaultException fault) => End([], fault, fault);

    /// <summary>Ends the activation if the store was recovered since the load, because it may have lost the state in memory.</summary>
    internal void EndIfRecovered()
    {
        if (store.EpochOf(key) != Committed.Epoch) End(RecordFaults.Fenced(key, "the store was restored"));
    }

    private async Task RunAsync()
    {
        Traces.Leave();
        while (_waiting.Count > 0)
        {
            var batch = TakeBatch();
            try
            {
                if (FindBreach(batch) is { } breach) throw new UnreachableException(breach);
            }
            catch (Exception defect)
            {
                var cause = new UnreachableException(defect.Message, defect);
                var fault = RecordFaults.Fenced(key, $"of a defect in Actors: {cause.Message}", cause);
                End(batch, fault, fault);
                return;
            }

            if (!batch.Exists(command => command.Writes))
            {
                foreach (var command in batch) command.Complete();
                continue;
            }

            var next = batch[^1].After;
            if (RecordWrites.TryBuild(key, type, new StoredImage<TState>(Committed, _committedFacets), next, batch) is not { } write)
            {
                // Refuses the commands whose state is too large or cannot be serialized, and keeps the others.
                _waiting = [.. batch, .. _waiting];
                ApplyAgain(oneByOne: true);
                continue;
            }

            if (!write.Events.IsEmpty && !await DeclareEventsAsync(batch)) continue;
            if (!await CommitAsync(batch, CountDown(write, batch), next)) return;
        }
    }

    private string? FindBreach(List<PendingCommand<TState>> batch)
    {
        if (SentVersion != Committed.Version) return "a commit begins beside another";
        var image = Committed;
        foreach (var command in batch)
        {
            var before = command.Transition.Before;
            var follows = before.Version == image.Version && ReferenceEquals(before.State, image.State);
            if (!follows) return "a command was decided on a state that is not written";
            if (command.Writes && type.FindBreach(command.Transition) is { } breach) return breach;
            image = command.After;
        }

        return null;
    }

    /// <summary>
    /// A database counts a due time from the commit. So a frozen process, a held row or a test that moves the clock would make it late.
    /// The usual delay stays: without it, a sweeper could come just too early, and the work would wait for its next round.
    /// </summary>
    private RecordWrite CountDown(RecordWrite write, List<PendingCommand<TState>> batch)
    {
        if (write.Due.After is null) return write;
        var decidedAt = batch.FindLast(static command => command.Due.Changes)!.Transition.Now.Elapsed;
        return write with { Due = write.Due.Less(() => Clock.DelaySince(decidedAt)) };
    }

    /// <summary>
    /// Takes the commands of the next commit: all that wait, unless they both create and remove the record, which is not a single write. Then
    /// it takes them up to the last one after which the record exists.
    /// </summary>
    private List<PendingCommand<TState>> TakeBatch()
    {
        var batch = _waiting;
        _waiting = [];
        var alone = batch.FindIndex(static command => command.CommitsAlone || command.IsSuspect);
        if (alone >= 0) (batch, _waiting) = (batch[..Math.Max(alone, 1)], batch[Math.Max(alone, 1)..]);
        if (Committed.Exists || batch[^1].After.Exists) return batch;
        var last = batch.FindLastIndex(command => command.After.Exists);
        if (last < 0) return batch;
        _waiting = [.. batch[(last + 1)..], .. _waiting];
        return batch[..(last + 1)];
    }

    /// <summary>Returns false if that has failed. The commands are then refused, because nothing of them was written.</summary>
    private async ValueTask<bool> DeclareEventsAsync(List<PendingCommand<TState>> batch)
    {
        if (type.DeclareEvent is not { } declare) return true;
        try
        {
            foreach (var @event in batch.SelectMany(command => command.Events)) await declare(key.Kind, @event);
            return true;
        }
        catch (Exception exception)
        {
            GiveUp(batch, RecordFaults.Fenced(key, "the former names of its event could not be stored", exception));
            return false;
        }
    }

    /// <summary>Sends one write, and completes its commands. Returns false if the activation has ended.</summary>
    private async Task<bool> CommitAsync(List<PendingCommand<TState>> batch, RecordWrite write, RecordImage<TState> next)
    {
        WriteResult result;
        SentVersion = write.NewVersion;
        try
        {
            result = await store.CommitAsync(write);
        }
        catch (StoreOverloadedException exception)
        {
            GiveUp(batch, RecordFaults.Overloaded(key, exception.Message, exception));
            return true;
        }
        catch (ArgumentException refusal)
        {
            return await DropRefusedAsync(batch, RecordFaults.Refused(key, refusal));
        }
        catch (Exception exception)
        {
            // After any other exception the write may be durable. Commands behind it were never sent, so nothing of them was written.
            End(batch, RecordFaults.Unknown(key, exception), RecordFaults.Fenced(key, "the outcome of the write before it is unknown"));
            return false;
        }

        if (result == WriteResult.Busy && !HasEnded)
        {
            await PutOffAsync(batch);
            return true;
        }

        _wait.End();
        if (result == WriteResult.Committed)
        {
            Committed = next;
            Signal.Raise();
            _committedFacets = new Facets(write.Status, write.Tags);
            StoredLength = write.State.Length;
            foreach (var command in batch) command.Complete();
            return true;
        }

        if (result == WriteResult.ReceiptExists && await DropReplayedAsync(batch)) return true;
        var fault = RecordFaults.Fenced(key, $"another activation has written ({result})");
        End(batch, fault, fault);
        return false;
    }

    /// <summary>
    /// Finds the command for which the store refuses a write, fails it, and applies the others again. Returns false if the activation has
    /// ended.
    /// </summary>
    private async Task<bool> DropRefusedAsync(List<PendingCommand<TState>> batch, RecordFaultException refusal)
    {
        SentVersion = Committed.Version;
        if (batch is [var refused])
        {
            // An earlier attempt may have been carried out, so only a command without a receipt is refused.
            try
            {
                var receipts = refused.RequestIds.Any() ? await FindReceiptsAsync(batch) : [];
                if (receipts.TryGetValue(refused, out var receipt)) refused.CompleteFrom(receipt);
                else refused.Fail(refusal);
            }
            catch (Exception exception)
            {
                refused.Fail(RecordFaults.Fenced(key, "its receipts could not be read", exception));
            }
        }
        else
        {
            foreach (var command in batch) command.IsSuspect = true;
            _waiting = [.. batch, .. _waiting];
        }

        if (HasEnded) End(RecordFaults.Fenced(key, "the activation has ended"));
        else ApplyAgain(oneByOne: false);
        return !HasEnded;
    }

    /// <summary>
    /// Nothing was written, because a user's transaction holds the row. Keeps the commands for the next attempt, together with new ones. After
    /// <see cref="RecordStore.BusyRetryMax"/> all of them are refused.
    /// </summary>
    private async Task PutOffAsync(List<PendingCommand<TState>> batch)
    {
        SentVersion = Committed.Version;
        _waiting = [.. batch, .. _waiting];
        _wait.Meet(Now.Utc);
        foreach (var read in _waiting.Where(command => command.ReadsOnly)) ReplyFromCommitted(read);
        _waiting.RemoveAll(command => command.ReadsOnly);
        if (_wait.HasLasted(store.BusyRetryMax)) GiveUp([], _wait.Fault());
        else await _wait.PauseAsync();
    }

    /// <summary>Refuses all waiting commands, of which nothing was written, and returns to the committed state.</summary>
    private void GiveUp(List<PendingCommand<TState>> batch, RecordFaultException fault)
    {
        foreach (var command in batch) command.Fail(fault);
        foreach (var command in _waiting) command.Fail(fault);
        _waiting = [];
        _newest = Committed;
        SentVersion = Committed.Version;
        _wait.End();
    }

    /// <summary>
    /// Completes the commands that an earlier attempt has carried out from their receipts, and applies the others again without them. Returns
    /// false if there is no such receipt: then another activation has written.
    /// </summary>
    private async Task<bool> DropReplayedAsync(List<PendingCommand<TState>> batch)
    {
        Dictionary<PendingCommand<TState>, StoredReceipt> receipts;
        try
        {
            receipts = await FindReceiptsAsync(batch.FindAll(command => command.Writes));
        }
        catch (StoreOverloadedException exception)
        {
            // Ending the activation would make every caller retry at once, and load the record again.
            GiveUp(batch, RecordFaults.Overloaded(key, exception.Message, exception));
            return true;
        }
        catch (Exception)
        {
            // Nothing was written, and the receipts cannot be read. The replies tell the callers to retry, which is correct.
            return false;
        }

        if (receipts.Count == 0) return false;
        foreach (var (command, receipt) in receipts) command.CompleteFrom(receipt);
        _waiting = [.. batch.Where(command => !receipts.ContainsKey(command)), .. _waiting];
        ApplyAgain(oneByOne: false);
        return true;
    }

    /// <summary>In one round trip. With one for each command, the callers of a hot record would repeat faster than it answers.</summary>
    private async Task<Dictionary<PendingCommand<TState>, StoredReceipt>> FindReceiptsAsync(List<PendingCommand<TState>> commands)
    {
        string[] ids = [.. commands.SelectMany(command => command.RequestIds).Distinct()];
        var stored = (await store.ReadReceiptsAsync(key, ids, CancellationToken.None)).Receipts.ToDictionary(receipt => receipt.RequestId);
        Dictionary<PendingCommand<TState>, StoredReceipt> found = [];
        foreach (var command in commands)
        {
            if (command.RequestIds.FirstOrDefault(stored.ContainsKey) is { } id) found.Add(command, stored[id]);
        }

        return found;
    }

    private void ApplyAgain(bool oneByOne)
    {
        SentVersion = Committed.Version;
        var image = Committed;
        var moment = Now;
        _waiting = [.. _waiting.Where(Applies)];
        _newest = image;

        bool Applies(PendingCommand<TState> command)
        {
            var before = image;
            command.Apply(type, ref image, moment);
            if (!oneByOne || !command.Writes || RecordWrites.FindUnwritable(type, command) is not { } fault) return true;
            image = before;
            command.Fail(fault);
            return false;
        }
    }

    private void ReplyFromCommitted(PendingCommand<TState> read)
    {
        var image = Committed;
        read.Apply(type, ref image, Now);
        read.Complete();
    }

    private void End(List<PendingCommand<TState>> batch, RecordFaultException sent, RecordFaultException unsent)
    {
        // A read can have ended the activation while this batch was under way. Its callers still need their answers.
        if (!HasEnded)
        {
            HasEnded = true;

            // Before any caller gets a reply, so that an immediate retry reaches the next activation.
            deactivate(sent.Cause);
        }

        foreach (var command in batch) command.Fail(sent);
        foreach (var command in _waiting) command.Fail(unsent);
        _waiting = [];
    }
}
