using System.Diagnostics;
using Actors.Attempts;
using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Sends a command through the saga's grain if the saga still wants it, and waits for its reply until the timeout.</summary>
internal sealed class StepSender(ISagaHost host, OpenRound round, TimeProvider time, SagaLimits? limits = null)
{
    private const string NoSlot =
        "Too many calls of this step are in progress. If its target can take more, raise the step's ConcurrencyMax.";

    /// <summary>Knows whether the silo stops; null for a saga that is simulated.</summary>
    internal StepDrain? Drain { get; init; }

    /// <summary>Whether a debugger is attached to this process. An unanswered call then has no time limit.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>The limits that the sagas of this silo share; null for a saga that the saga lab simulates.</summary>
    internal SagaLimits? Limits => limits;

    internal TimeProvider Time => time;

    /// <summary>Gets what a method throws after the saga has stopped waiting for it.</summary>
    internal Action<Exception> OnLateException { get; init; } = static _ => { };

    /// <summary>Returns the error of a method that has timed out because it calls a grain that waits for the saga, or null.</summary>
    internal Func<StepMethodException?> ResolveDeadlock { get; init; } = static () => null;

    internal static CommandReply HeldBack(string detail)
        => new CommandReply.Refused(new Refusal(ActorsErrorCode.Unavailable, detail) { Reason = SagaErrorCodes.HeldBack });

    /// <inheritdoc cref="OpenRound.IsWanted"/>
    internal bool IsWanted(StepCall step) => round.IsWanted(step);

    /// <summary>Sends a command with the timeout of its step. If the step has limits, it waits for them first.</summary>
    internal async Task<CommandReply> SendStepAsync(StepCall step, SagaCommand command, CommandCall call, CancellationToken stopping)
    {
        var timeout = step.Step.Timeout;

        var isUnlimited = limits is null || command is { ConcurrencyMax: null, RateLimit: null };
        if (isUnlimited) return await SendAsync(step, command, call, timeout, stopping);

        CallLimit? limit = command.ConcurrencyMax is { } calls ? new CallLimit(step.Destination, calls) : null;
        return await SendWithinAsync(limit, step, command, call, timeout, stopping) ?? HeldBack(NoSlot);
    }

    /// <summary>Waits for a slot and a permit, and then sends the command. Returns null if it has got no slot in time.</summary>
    internal async Task<CommandReply?> SendWithinAsync(
        CallLimit? limit, StepCall step, SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping)
    {
        var queued = time.GetTimestamp();
        using var turn = new CallTurn(limits!, limit, command.RateLimit);
        var wait = await turn.WaitAsync(step.State.UpdatedAt, round.Interrupted);

        // A repeat is not sent if its key has expired during the wait. The next attempt reports that to the operator.
        var later = step with { Now = step.Now + time.GetElapsedTime(queued) };
        var hasExpired = step.Attempt.InDoubt && later.HasOutlivedKey(command);
        stopping.ThrowIfCancellationRequested();
        if (!round.IsWanted(step)) return HeldBack(StepFailures.NotWanted);
        if (wait == TurnOutcome.NoPermit) return round.Interrupted.IsCancellationRequested ? WaitsFor(command) : turn.Postpone();
        if (wait == TurnOutcome.NoSlot) return null;
        if (hasExpired) return limit is null ? WaitsFor(command) : null;
        return await SendAsync(step, command, call, timeout, stopping, new CallGrant(turn.Permit, turn.KeepSlotUntil));
    }

    /// <summary>Sends a command at once, unless the saga no longer wants it or the silo stops.</summary>
    /// <exception cref="TimeoutException">There is no reply in time.</exception>
    internal Task<CommandReply> SendAsync(
        StepCall step, SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping, CallGrant? grant = null)
    {
        if (Drain?.TryBegin(command) is false) return Task.FromResult(HeldBack(AttemptDrain.Reason));
        if (!round.TryLeave(step)) return Task.FromResult(HeldBack(StepFailures.NotWanted));

        var takesTurns = command.Kind == SagaCommand.MethodKind && limits is not null;
        if (takesTurns) return CallMethodAsync(step, command, call, timeout, grant, stopping);
        return CallAsync(command, call, timeout, method: null, grant, stopping);
    }

    /// <summary>
    /// Sends a claim to its lock. A claim is in the saga's row before it is sent, so it is no request that can be in doubt.
    /// </summary>
    /// <exception cref="TimeoutException">There is no reply in time.</exception>
    internal Task<CommandReply> SendClaimAsync(SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping)
        => CallAsync(command, call, timeout, method: null, grant: null, stopping);

    /// <summary>Calls a method when no earlier attempt of it, or of the step that it undoes, runs in this process.</summary>
    private async Task<CommandReply> CallMethodAsync(
        StepCall step, SagaCommand command, CommandCall call, TimeSpan timeout, CallGrant? grant, CancellationToken stopping)
    {
        var givenUp = step.IsForward ? round.GivenUp : null;
        if (await JoinEarlierAsync(step, timeout, stopping) is { } late) return late;
        if (givenUp is { IsCompleted: true }) return Cancelled();
        if (Drain is { HoldsBack: true }) return HeldBack(AttemptDrain.Reason);
        return await CallAsync(command, call, timeout, new MethodCall(step.RequestId, givenUp), grant, stopping);
    }

    /// <summary>Waits for the abandoned attempts that a call must not overlap. Returns the reply of one that counts, or null.</summary>
    private async Task<CommandReply?> JoinEarlierAsync(StepCall step, TimeSpan timeout, CancellationToken stopping)
    {
        var abandoned = limits!.Abandoned;
        try
        {
            if (step.Attempt.Undo) await abandoned.JoinAsync(step.Undone().RequestId, timeout, stopping);
            return await abandoned.JoinAsync(step.RequestId, timeout, stopping);
        }
        catch (StepMethodException)
        {
            if (ResolveDeadlock() is { } deadlock) throw deadlock;
            throw;
        }
    }

    /// <summary>Waits for the reply, or until the saga gives up.</summary>
    private static async Task<bool> IsGivenUpFirstAsync(Task reply, Task givenUp)
    {
        // WhenAny alone would learn of it through the thread pool, and so in no certain order with the grain's other work.
        var noticed = givenUp.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Current);
        return await Task.WhenAny(reply, noticed) == noticed;
    }

    private static CommandReply WaitsFor(SagaCommand command) => CallTurn.AskAgain(command.RateLimit!);

    private static CommandReply.Refused Cancelled()
    {
        const string Detail = "The method has stopped, because its saga was cancelled. It is unknown whether it was executed.";
        return new CommandReply.Refused(new Refusal(ActorsErrorCode.OutcomeUnknown, Detail) { Reason = SagaErrorCodes.CallFailed });
    }

    private async Task<CommandReply> CallAsync(
        SagaCommand command, CommandCall call, TimeSpan timeout, MethodCall? method, CallGrant? grant, CancellationToken stopping)
    {
        // A method may have waited for its earlier attempt since it got the permit.
        if (grant?.Permit?.TryUse() is false) return WaitsFor(command);

        var isMethod = command.Kind == SagaCommand.MethodKind;
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var answer = host.SendAsync(command, call, abandoned.Token);
        try
        {
            return await AwaitReplyAsync();
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            Abandon();
            Drain?.NoteInterrupted(command, answer);
            await abandoned.CancelAsync();
            throw;
        }
        catch (OperationCanceledException) when (abandoned.IsCancellationRequested)
        {
            return Cancelled();
        }

        async Task<CommandReply> AwaitReplyAsync()
        {
            try
            {
                var waiting = answer.WaitAsync(timeout, time, stopping);

                // The saga still waits for the method, because only its end can tell whether there is something to undo.
                if (method?.GivenUp is { } givenUp && await IsGivenUpFirstAsync(waiting, givenUp)) await abandoned.CancelAsync();
                var reply = await waiting;
                var isAnswer = reply is CommandReply.Done or CommandReply.Refused { Refusal.Code: ActorsErrorCode.CommandRefused };
                if (isAnswer) grant?.Permit?.NoteAnswer();
                return reply;
            }
            catch (TimeoutException) when (!answer.IsFaulted && IsDebugged())
            {
                return await answer.WaitAsync(stopping);
            }
            catch (TimeoutException)
            {
                // Before the cancellation, which can end the method's calls.
                var deadlock = isMethod ? ResolveDeadlock() : null;
                Abandon();
                await abandoned.CancelAsync();
                if (deadlock is not null) throw deadlock;
                throw;
            }
        }

        void Abandon()
        {
            _ = ReportLateExceptionAsync(command, answer);
            if (!isMethod) return;
            grant?.KeepSlotUntil(answer);
            Drain?.NoteAbandoned(answer);
            if (method is not null) limits!.Abandoned.Add(method.RequestId, answer);
        }
    }

    private async Task ReportLateExceptionAsync(SagaCommand command, Task answer)
    {
        // The activation may have ended by then, so this does not continue on its scheduler.
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (answer.Exception?.InnerException is not { } caught) return;
        if (MethodSteps.FindThrown(command, caught) is { } thrown) OnLateException(thrown);
    }

    /// <summary>The attempt of a method, and what signals its token before the timeout.</summary>
    private sealed record MethodCall(string RequestId, Task? GivenUp);
}
