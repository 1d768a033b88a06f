using System.Diagnostics;
using Actors.Hosting;
using Actors.Memory;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Actors.Records;

/// <summary>
/// A grain that owns one record through a <see cref="RecordCell{TState}"/>. Subclasses are reentrant: commands are applied one after
/// another, and further ones arrive while a commit is in progress. <c>NearPlacementResolver</c> places these grains; the attribute only
/// serves silos of an older version in the same cluster.
/// </summary>
[HashBasedPlacement]
internal abstract partial class RecordGrain<TState>(RecordType<TState> type) : Grain, IRecordGrain, IPolledGrain
    where TState : class
{
    // Long enough for the calls that usually follow, such as the request for a saga's result.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RefusedLinger = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AwakeForObserver = ObserveRecord.Wait * 3;
    private static readonly TimeSpan OutdatedWait = TimeSpan.FromSeconds(1);

    private RecordCell<TState>? _cell;
    private RecordFaultException? _unreadable;
    private IGrainTimer? _retirement;
    private TaskCompletionSource? _moving;
    private int _observers;
    private bool _isLeaving;
    private bool _mayBeOutdated;

    public ActivationEnding Ending { get; } = new();

    /// <exception cref="RecordFaultException">The record was not loaded: it cannot be read, or the silo is short of memory.</exception>
    protected RecordCell<TState> Cell => _cell ?? throw _unreadable ?? RecordFaults.NoMemory();

    /// <summary>Whether the grain is activated although its row cannot be read, for <see cref="DeleteAnyAsync"/>.</summary>
    protected virtual bool DeletesUnreadable => false;

    protected bool IsLoaded => _cell is not null;

    /// <summary>From now on, Orleans refuses timers.</summary>
    protected bool IsDeactivating { get; private set; }

    /// <summary>Whether the activation ends as soon as its calls have, so that it should begin no long work.</summary>
    protected bool IsLeaving => _isLeaving || IsDeactivating;

    /// <summary>Whether the record is loaded even while the silo is short of memory, because leases depend on it.</summary>
    protected virtual bool IsEssential => true;

    /// <summary>Whether the record is not worth keeping in memory, for example because it is absent or final.</summary>
    protected virtual bool IsSpent => false;

    /// <summary>Whether the grain has called <see cref="KeepAwake"/> for a long time, which another call would shorten.</summary>
    protected virtual bool IsKeptAwake => false;

    protected virtual RecordType<TState> RecordType => type;

    /// <summary>The key of the record.</summary>
    protected RecordKey Key { get; private set; }

    protected TimeProvider Time => field ??= ServiceProvider.GetRequiredService<TimeProvider>();

    private protected ILogger Logger { get; private set; } = null!;

    private protected MemoryGuard Memory { get; private set; } = null!;

    /// <inheritdoc cref="SiloEnding.Begun"/>
    private protected CancellationToken SiloEnding { get; private set; }

    /// <summary>Whether calls must not wait, because the silo or the activation ends.</summary>
    private protected bool EndsWaits => SiloEnding.IsCancellationRequested || Ending.Begun.IsCancellationRequested;

    private bool RetiresEarly => ServiceProvider.GetRequiredService<SheddingSettings>().RetiresEarly;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var (kind, key) = GrainIds.RecordOf(this.GetGrainId());
        Key = RecordKey.Create(kind, key);
        Logger = ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger("Actors.Records");
        SiloEnding = ServiceProvider.GetRequiredService<SiloEnding>().Begun;
        Memory = ServiceProvider.GetRequiredService<MemoryGuard>();
        if (IsEssential)
        {
            await LoadAsync(cancellationToken);
        }
        else if (!await ServiceProvider.GetRequiredService<RecordLoadGate>().TryLoadAsync(LoadAsync, cancellationToken))
        {
            // The calls are refused instead of the activation. After an exception here, Orleans would block the grain for 5 s.
            RetireAfter(RefusedLinger);
        }

        await base.OnActivateAsync(cancellationToken);
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        IsDeactivating = true;
        await (_cell?.DrainAsync() ?? Task.CompletedTask).WaitAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await base.OnDeactivateAsync(reason, cancellationToken);
    }

    public abstract Task WakeAsync(CancellationToken cancellationToken);

    /// <summary>Called when the state in memory can no longer be trusted. Callers that wait here must be released.</summary>
    private protected virtual void OnEnded()
    {
    }

    /// <summary>Serves a call, unless the record belongs to another tenant than the caller's.</summary>
    /// <param name="serve">Serves it.</param>
    /// <param name="refuse">Makes the reply of a refusal, or throws it.</param>
    private protected Task<TReply> ServeAsync<TReply>(Func<Task<TReply>> serve, Func<Refusal, TReply> refuse)
    {
        return Tenants.Current is { } tenant ? ServeTenantAsync() : serve();

        async Task<TReply> ServeTenantAsync()
        {
            try
            {
                // The cell checks each decision. This comes earlier, so that the call neither waits for the record nor wakes it.
                RecordType.RequireOwn(Cell.Image.State, tenant);
                return await serve();
            }
            catch (OtherTenantException)
            {
                ActorsContext.Empty.Enter();
                await Cell.ConfirmAsync();
                return refuse(Tenants.OtherTenant);
            }
        }
    }

    /// <summary>Deletes the record. One that cannot be read has no known owner, so only a caller without a tenant can delete it.</summary>
    /// <param name="deleteReadable">Deletes a record that was loaded, and returns whether it has existed.</param>
    private protected async Task<bool> DeleteAnyAsync(Func<Task<bool>> deleteReadable)
    {
        if (_unreadable is null || Tenants.Current is not null) return await deleteReadable();

        Leave();
        return await ServiceProvider.GetRequiredService<StoreRecords>().DeleteUnreadableAsync(RecordType, Key);
    }

    /// <summary>Exempts the activation from collection for a time, also under memory pressure. Zero ends the exemption.</summary>
    private protected void KeepAwake(TimeSpan duration)
    {
        // Background work can outlast the activation, and Orleans would throw.
        if (!IsDeactivating) DelayDeactivation(duration);
    }

    /// <summary>Ends the activation. Orleans waits for all calls, so observers are released.</summary>
    private protected void Leave()
    {
        _isLeaving = true;

        // Background work can meet a conflict after the activation's end. Orleans would throw, and that commit would never get its answer.
        if (!IsDeactivating) DeactivateOnIdle();
        _cell?.Signal.Raise();
    }

    /// <summary>Ends the activation, and has the next one made on another silo. Otherwise its observers would bring it back.</summary>
    private protected void MoveTo(SiloAddress silo)
    {
        if (IsLeaving) return;
        _isLeaving = true;
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
        MigrateOnIdle();
        RequestContext.Remove(IPlacementDirector.PlacementHintKey);
        _moving?.TrySetResult();
        _cell?.Signal.Raise();
    }

    /// <summary>Waits for a task as an observer: the activation does not retire meanwhile, and a move ends the wait.</summary>
    private protected async Task WatchAsync(Task awaited, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (_isLeaving) return;
        _moving ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _observers++;
        await WaitUpToAsync(Task.WhenAny(awaited, _moving.Task), wait, cancellationToken);
        _observers--;
    }

    /// <summary>Ends the activation now, or soon after its last observer has gone.</summary>
    private protected void LeaveIfUnobserved()
    {
        if (_observers == 0 && !IsDeactivating) Leave();
        else RetireIfSpent();
    }

    /// <summary>
    /// Returns the record when it differs from what an observer has seen, or null after the wait. Waiting does not ask the store. See
    /// Actors.Client/Records/README.md for why observers never go back.
    /// </summary>
    /// <param name="request">What the observer has seen.</param>
    /// <param name="versionOf">Returns the version that callers see, 0 if they see nothing, or a negative number after a purge.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    private protected async Task<(TState? State, Moment Now)?> AwaitChangeAsync(
        ObserveRecord request, Func<TState?, Moment, long> versionOf, CancellationToken cancellationToken)
    {
        if (request.SeenVersion is not { } seen) return await ReadAsync();

        // A grain that is shed between two calls would be loaded again at once. So it stays, but only while there is room.
        if (!await Memory.WaitForRoomAsync()) throw RecordFaults.NoMemory();
        if (!IsKeptAwake) KeepAwake(AwakeForObserver);
        if (_mayBeOutdated) await ConfirmBesideOtherNodeAsync();
        var started = Time.GetTimestamp();
        while (true)
        {
            var state = Cell.PeekCommitted().State;
            if (_isLeaving || EndsWaits) throw RecordFaults.Fenced(Key, "the activation has ended");

            RecordType.RequireOwn(state, Tenants.Current);
            var now = Cell.Now;
            var version = versionOf(state, now);
            if (seen > 0 && version > seen) return (state, now);

            // Only the store can tell a deletion, a creation or a restore from the memory of an outdated activation.
            if (version != seen) return await ReadAsync();

            var wait = _mayBeOutdated ? OutdatedWait : ObserveRecord.Wait;
            var left = wait - Time.GetElapsedTime(started);
            if (left <= TimeSpan.Zero) return null;

            var commit = Cell.Signal.Next;
            _observers++;
            await WaitUpToAsync(commit, left, cancellationToken);
            _observers--;
            if (!commit.IsCompleted) return null;
        }

        Task<(TState?, Moment)> ReadAsync() => Cell.ReadAsync(static (image, now) => (image.State, now));
    }

    /// <summary>Ends the activation soon if it <see cref="IsSpent"/> now and then.</summary>
    private protected void RetireIfSpent()
    {
        if (_retirement is not null || IsDeactivating || !IsSpent) return;
        if (RetiresEarly) RetireAfter(Linger);
    }

    /// <summary>
    /// Ends an activation whose own work has made it spent. Under load, activations that linger survive two collections of the heap. A call
    /// that meets this end is forwarded only once, because the next activation lingers.
    /// </summary>
    private protected void RetireNow()
    {
        if (RetiresEarly) LeaveIfUnobserved();
    }

    // Not at once: Orleans forwards the calls that meet an ending activation, and rejects them after the second time.
    private void RetireAfter(TimeSpan delay) => _retirement = this.RegisterGrainTimer(
        RetireAsync, new GrainTimerCreationOptions(delay, Timeout.InfiniteTimeSpan) { Interleave = true });

    private Task RetireAsync()
    {
        _retirement?.Dispose();
        _retirement = null;

        // The next activation would read the row again. The observer's call sets the timer again when it ends.
        if (_observers > 0) return Task.CompletedTask;
        if (!IsLoaded || IsSpent) Leave();
        return Task.CompletedTask;
    }

    private async Task LoadAsync(CancellationToken cancellationToken)
    {
        var store = ServiceProvider.GetRequiredService<StoreRecords>();
        _mayBeOutdated = store.StandsBy;
        _cell = new RecordCell<TState>(Key, store, RecordType, Time, End, () => LogBlocked(Logger, Key));
        try
        {
            await _cell.LoadAsync(cancellationToken);
        }
        catch (RecordFaultException fault) when (fault.IsUnreadable && DeletesUnreadable)
        {
            (_cell, _unreadable) = (null, fault);
            RetireAfter(RefusedLinger);
        }
    }

    /// <summary>A node that stands by hears of no commit of the other one. A read that begins after that one's end is the last.</summary>
    private async Task ConfirmBesideOtherNodeAsync()
    {
        var standsBy = Cell.Now.StandsBy;
        await Cell.ConfirmAsync();
        _mayBeOutdated = standsBy;
    }

    private void End(Exception? cause)
    {
        if (cause is UnreachableException) LogBreach(Logger, cause, Key);
        Leave();
        OnEnded();
    }

    /// <summary>Waits for a task, a timeout, cancellation or <see cref="EndsWaits"/>, whichever comes first. Never throws.</summary>
    private protected async Task WaitUpToAsync(Task awaited, TimeSpan wait, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, SiloEnding, Ending.Begun);
        await awaited.WaitAsync(wait, Time, over.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "Writes to '{Key}' are blocked by a transaction in the database that holds its row.")]
    private static partial void LogBlocked(ILogger logger, RecordKey key);

    [LoggerMessage(Level = LogLevel.Error, Message = "A decision about '{Key}' broke an invariant, and was not written. Report this.")]
    private static partial void LogBreach(ILogger logger, Exception exception, RecordKey key);
}
