using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Sagas.Targets;

/// <summary>
/// Knows which requests of a driver's round are queued and which have left. No request leaves without it, and each decision about the saga
/// gets its answer. Execution/README.md has the safety argument. It runs on the scheduler of the saga's grain.
/// </summary>
/// <param name="newest">Returns the saga's record with all decisions so far, also those that are not durable yet.</param>
internal sealed class OpenRound(Func<RecordImage<SagaState>> newest)
{
    private ImmutableList<SagaRequest> _left = [];
    private CancellationTokenSource? _queue;
    private TaskCompletionSource? _givenUp;

    /// <summary>Is cancelled when the requests that are queued for a slot should stop waiting.</summary>
    internal CancellationToken Interrupted => _queue?.Token ?? CancellationToken.None;

    /// <summary>Completes when the saga no longer goes forward, so that the methods of its steps should stop.</summary>
    internal Task GivenUp => (_givenUp ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Returns which requests have left without a stored outcome. Only an activation that has become the driver knows.</summary>
    internal InFlight InFlightOf(SagaState? saga)
    {
        if (saga is not { HasLocalDriver: true }) return InFlight.Unknown;
        return _left.IsEmpty ? InFlight.None : new InFlight(_left);
    }

    /// <summary>Makes the attempts of one round. While they run, <see cref="Interrupt"/> ends their waits for slots.</summary>
    internal async Task<T[]> RunAsync<T>(IEnumerable<Task<T>> attempts, CancellationToken stopping)
    {
        using var queue = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _queue = queue;
        try
        {
            return await Task.WhenAll(attempts);
        }
        finally
        {
            _queue = null;
            _givenUp = null;
        }
    }

    /// <summary>Ends the waits for slots, because the saga has changed. Requests that have left continue.</summary>
    internal void Interrupt()
    {
        _queue?.Cancel();
        if (_givenUp is null || newest().State is not { } saga) return;
        var isStopped = saga.IsFinal() || saga.Direction == SagaDirection.Backward;
        if (isStopped) _givenUp.TrySetResult();
    }

    /// <summary>Whether the saga, with all decisions so far, still wants the call to be sent.</summary>
    internal bool IsWanted(StepCall call)
    {
        // A decision that has relied on the request being unsent has given the saga a new version, or has taken its driver.
        var image = newest();
        if (image.State is not { } saga || saga.Version != call.State.Version) return false;
        if (!saga.Phase().HasDriver()) return false;
        if (SagaHolds.FindMissing(saga, call.Blueprint.Plan, image.Epoch) is not null) return false;

        // A signal ends the attempts of its step, but a request in doubt must still be repeated to find its outcome.
        if (!call.IsForward || call.Attempt.InDoubt) return true;
        return !SagaSignals.EndsAttempts(saga, call.Step);
    }

    /// <summary>Notes that a call leaves now. Returns false, and notes nothing, if the saga no longer wants it.</summary>
    internal bool TryLeave(StepCall call)
    {
        if (!IsWanted(call)) return false;

        // The repeat of a step in doubt is a part of the attempt to undo that step.
        _left = _left.Add(call.Attempt.Request with { Undo = !call.IsForward });
        return true;
    }

    /// <summary>Forgets the requests whose outcomes prove that they had no effect. That is true whether or not it is ever stored.</summary>
    internal void End(SagaPlan plan, IReadOnlyList<EndedAttempt> round)
    {
        _left = _left.RemoveAll(request => !round.Any(ended => ended.Attempt.Request == request && MayHaveEffect(ended)));

        bool MayHaveEffect(EndedAttempt ended)
            => ended.Outcome is not CallOutcome.Failed failure || !SagaRequests.RulesOutEffect(plan, new(ended.Attempt, failure));
    }

    /// <summary>Forgets all requests. Call it when the outcomes of the round are durable.</summary>
    internal void Close() => _left = [];
}
