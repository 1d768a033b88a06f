using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Records;

/// <summary>
/// A grain whose record also changes with time, and that callers can observe. Its timer does what is due without a call, and observers
/// are notified of changes. The timer only makes changes happen sooner; every call checks what is due.
/// </summary>
internal abstract partial class WatchedGrain<TState>(RecordType<TState> type) : RecordGrain<TState>(type)
    where TState : class
{
    // An activation that is deactivated before something is due would start all leases again.
    private static readonly TimeSpan AwakeMargin = TimeSpan.FromMinutes(1);

    private TaskCompletionSource _changed = NewSignal();
    private IGrainTimer _timer = null!;
    private TimeSpan? _alarm;
    private bool _isKeptAwake;
    private CommitNotice _announced;

    /// <summary>Completes at the next change. Get it before reading the record, so that no change is missed in between.</summary>
    protected Task Changed => _changed.Task;

    /// <summary>Whether callers wait in a queue that only this activation has.</summary>
    protected virtual bool HasWaiters => false;

    private CommitAnnouncer Announcer => field ??= ServiceProvider.GetRequiredService<CommitAnnouncer>();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        ContinueLeases();
        _timer = this.RegisterGrainTimer(LookAsync, new GrainTimerCreationOptions(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan) { Interleave = true });
        Arm();
    }

    /// <summary>Returns the time until something changes without a command; null if nothing does.</summary>
    protected abstract TimeSpan? NextDue(Moment now);

    /// <summary>Returns the longest TTL of the leases that should not start again after a failover; zero if there are none.</summary>
    protected virtual TimeSpan WitnessedTtl(TState state) => TimeSpan.Zero;

    /// <summary>Makes the changes that are due.</summary>
    protected abstract Task SettleAsync();

    /// <summary>Sets the timer for the next change that is due. Call this whenever the record may have changed.</summary>
    protected void Arm()
    {
        AnnounceCommit();
        var now = Cell.Now;
        var due = NextDue(now);
        KeepAwakeFor(due);
        if (due is not { } next || _alarm <= now.Elapsed + next) return;
        _timer.Change(next, Timeout.InfiniteTimeSpan);
        _alarm = now.Elapsed + next;
    }

    /// <summary>Refuses to begin a lease that would keep one more activation in memory, while the silo is short of it.</summary>
    /// <exception cref="RecordFaultException">The silo is short of memory.</exception>
    protected void RequireRoom()
    {
        if (!Memory.CheckRoom() && Memory.IsExhausted) throw RecordFaults.NoMemory();
    }

    /// <summary>Notifies the observers of a change.</summary>
    protected void Signal()
    {
        var changed = _changed;
        _changed = NewSignal();
        changed.TrySetResult();
    }

    /// <summary>Waits for a change from <see cref="Changed"/>, or for a timeout.</summary>
    protected async Task WaitAsync(Task changed, TimeSpan wait, CancellationToken cancellationToken)
    {
        await WaitUpToAsync(changed, wait, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
    }

    // The observers must find the next activation, and not delay it.
    private protected override void OnEnded() => Signal();

    /// <summary>
    /// Verifies, before a reply that rests on memory alone, that no other activation has replaced this one, and that no earlier
    /// activation can still make the reply untrue.
    /// </summary>
    /// <param name="make">As for <see cref="RecordCell{TState}.FenceAsync"/>.</param>
    protected async Task ConfirmAsync(Func<RecordImage<TState>, Decision<TState, bool>>? make = null)
    {
        await Cell.FenceAsync(make);
        await Cell.ConfirmAsync();
    }

    private CommitNotice LastCommit()
    {
        var (state, version, epoch) = Cell.Committed;
        return new CommitNotice(this.GetGrainId(), epoch, version, state is null ? TimeSpan.Zero : WitnessedTtl(state));
    }

    /// <summary>Counts the leases from when this silo heard of the commit that was read. See ../Leases/README.md.</summary>
    private void ContinueLeases()
    {
        _announced = LastCommit();
        if (_announced.Ttl <= TimeSpan.Zero) return;

        // At most by the TTL. In the 5 % that remain, all waiters can return, so that the fastest does not overtake a better one.
        var witness = ServiceProvider.GetRequiredService<CommitWitness>();
        if (witness.FindHeardAt(_announced) is { } heardAt) Cell.Backdate(heardAt, _announced.Ttl);
    }

    private void AnnounceCommit()
    {
        if (Cell.Committed.Version == _announced.Version) return;
        var hadLeases = _announced.Ttl > TimeSpan.Zero;
        _announced = LastCommit();
        if (hadLeases || _announced.Ttl > TimeSpan.Zero) Announcer.Announce(_announced);
    }

    /// <summary>Keeps the activation exactly while a lease or a waiter needs it.</summary>
    private void KeepAwakeFor(TimeSpan? due)
    {
        var isNeeded = due is not null || HasWaiters;
        if (isNeeded) KeepAwake(due.GetValueOrDefault() + AwakeMargin);
        else if (_isKeptAwake) KeepAwake(TimeSpan.Zero);
        _isKeptAwake = isNeeded;
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        _alarm = null;
        try
        {
            await SettleAsync();
        }
        catch (RecordFaultException exception)
        {
            LogNotSettled(Logger, exception, Key);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not write the due changes of '{Key}'. The next call or sweep will retry.")]
    private static partial void LogNotSettled(ILogger logger, Exception exception, RecordKey key);
}
