using Actors.Attempts;
using Actors.Hosting;

namespace Actors.Sagas.Targets;

/// <summary>
/// Applies the stop of the silo to one activation of a saga: it lets no method or request begin, and keeps the silo until those that have
/// begun have a stored outcome. It runs on the scheduler of the saga's grain.
/// </summary>
/// <param name="silo">The stop of the silo.</param>
/// <param name="saga">Returns the saga with all decisions so far.</param>
/// <param name="moveTo">Moves the activation to another silo.</param>
internal sealed class StepDrain(SiloDrain silo, Func<SagaState?> saga, Action<SiloAddress> moveTo) : IDisposable
{
    private readonly List<Task> _interrupted = [];
    private AttemptDrain? _work;
    private int _waiters;

    /// <summary>Is called on another thread if a round still runs when the time for it is over.</summary>
    internal Action OnSignalled { get; init; } = static () => { };

    /// <summary>Is called with the name of a step whose method has outlived its timeout, and still runs when the stop begins.</summary>
    internal Action<string?> OnLateMethod { get; init; } = static _ => { };

    /// <summary>Whether the current round has a method or a request.</summary>
    internal bool IsInRound => _work is not null;

    /// <summary>Whether the stop has signalled the token of the current round.</summary>
    internal bool HasInterrupted => IsInRound && silo.Shutdown.Signalled.IsCancellationRequested;

    /// <summary>Whether that has reached a method or a request in progress.</summary>
    internal bool HasInterruptedCalls => _interrupted.Count > 0;

    internal bool HasBegun => silo.Shutdown.HasBegun;

    /// <summary>Whether the saga may begin no method and no request on this silo.</summary>
    internal bool HoldsBack => HasBegun && !MayFinishForCaller();

    /// <summary>Whether a repeat of such a command can have a second effect. Entities, locks and children keep receipts.</summary>
    internal static bool Concerns(string? kind) => kind is SagaCommand.MethodKind or SagaCommand.HttpKind;

    /// <summary>Returns whether a command may leave now. If so, the silo waits until <see cref="EndRound"/>.</summary>
    internal bool TryBegin(SagaCommand command)
    {
        if (!Concerns(command.Kind)) return true;
        _work ??= new AttemptDrain(silo.Shutdown, OnSignalled);
        return !HoldsBack;
    }

    /// <summary>Notes a call that the driver no longer waits for, because its activation or its silo stops.</summary>
    internal void NoteInterrupted(SagaCommand command, Task call)
    {
        if (Concerns(command.Kind)) _interrupted.Add(call);
    }

    /// <summary>Lets the silo's stop wait for a method that its saga no longer waits for.</summary>
    internal void NoteAbandoned(Task method)
    {
        _ = LeaveAfterAsync(silo.Shutdown.EnterWork(), method);

        // During the stop, the timeout or the interruption has just been logged.
        if (!HasBegun) _ = LeaveAfterAsync(WarnAtStop(OnLateMethod, saga()?.Step, silo.Shutdown.Begun), method);
    }

    /// <summary>Waits for the interrupted calls until the silo gives up. Returns how long they can still run after that.</summary>
    internal async Task<TimeSpan> WaitForInterruptedAsync() => await _work!.WaitAsync(Task.WhenAll(_interrupted)) ?? TimeSpan.Zero;

    /// <summary>Lets the silo stop, because the round's outcome is stored.</summary>
    /// <param name="duties">Releases the saga's locks, which would otherwise wait for a sweeper.</param>
    internal void EndRound(Task? duties)
    {
        if (_work is not { } work) return;
        _work = null;
        _ = work.EndAfterAsync(duties ?? Task.CompletedTask);
    }

    /// <summary>Moves a saga that is handed over to a silo that does not stop.</summary>
    internal void MoveOn()
    {
        if (silo.FindSuccessor() is { } successor) moveTo(successor);
    }

    /// <summary>Counts a caller that waits for the saga's end, until the result is disposed.</summary>
    internal IDisposable AddWaiter()
    {
        CountWaiters(1);
        return new Waiter(this);
    }

    public void Dispose() => EndRound(duties: null);

    /// <summary>It is static, so that a method that hangs does not keep its activation in memory.</summary>
    private static CancellationTokenRegistration WarnAtStop(Action<string?> warn, string? step, CancellationToken begun)
        => begun.UnsafeRegister(_ => warn(step), state: null);

    private static async Task LeaveAfterAsync(IDisposable work, Task awaited)
    {
        await awaited.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        work.Dispose();
    }

    private void CountWaiters(int change)
    {
        _waiters += change;
        silo.CountWaiters(change);
    }

    /// <summary>
    /// The stop waits for requests and methods, which can wait for a saga. Without another silo, that saga must go on here. A child
    /// cannot know for whom its parent works.
    /// </summary>
    private bool MayFinishForCaller()
    {
        if (silo.IsClosed || saga() is not { } state) return false;
        var isAwaited = _waiters > 0 || (state.Parent is not null && silo.HasWaiters);
        return isAwaited && silo.FindSuccessor() is null;
    }

    private sealed class Waiter(StepDrain drain) : IDisposable
    {
        public void Dispose() => drain.CountWaiters(-1);
    }
}
