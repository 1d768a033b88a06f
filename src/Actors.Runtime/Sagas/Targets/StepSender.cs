using System.Diagnostics;
using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Sends a command through the saga's grain, and waits for its reply until the timeout.</summary>
internal sealed class StepSender(ISagaHost host, TimeProvider time, SagaLimits? limits = null)
{
    /// <summary>Whether a debugger is attached to this process. An unanswered call then has no time limit.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>What the sagas of this silo share; null for a saga that is simulated.</summary>
    internal SagaLimits? Limits => limits;

    internal TimeProvider Time => time;

    /// <summary>Ends the waits of requests for a slot, because the saga has changed. Requests that were sent continue.</summary>
    internal CancellationToken Interrupted { get; set; }

    /// <summary>Whether the saga, as it is now, still wants the request. It is asked in the turn that sends.</summary>
    internal Func<StepCall, bool> IsWanted { get; init; } = static _ => true;

    /// <summary>Gets what a method throws after the saga has stopped waiting for it.</summary>
    internal Action<Exception> OnLateException { get; init; } = static _ => { };

    /// <summary>Whether a request has left whose outcome is not stored.</summary>
    internal bool HasSent { get; set; }

    /// <summary>The attempts of the current round that have asked for a slot, and have not left.</summary>
    internal HashSet<SagaAttempt> Queued { get; } = [];

    internal static CommandReply HeldBack(string detail)
        => new CommandReply.Refused(new Refusal(ActorsErrorCode.Unavailable, detail) { Reason = SagaErrorCodes.HeldBack });

    /// <summary>Sends a command with the timeout of its step, and within the step's limit if it has one.</summary>
    internal async Task<CommandReply> SendStepAsync(StepCall step, SagaCommand command, CommandCall call, CancellationToken stopping)
    {
        var timeout = step.Step.Timeout;
        if (limits is null || command.ConcurrencyMax is not { } calls) return await SendAsync(command, call, timeout, stopping);

        return await SendWithinAsync(new CallLimit(step.Destination, calls), step, command, call, timeout, stopping)
            ?? HeldBack("Too many calls of this step are in progress. If its target can take more, raise the step's ConcurrencyMax.");
    }

    /// <summary>Waits for a slot, and then sends the command. Returns null if it was not sent.</summary>
    internal async Task<CommandReply?> SendWithinAsync(
        CallLimit limit, StepCall step, SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping)
    {
        Queued.Add(step.Attempt);
        var queued = time.GetTimestamp();
        using var slot = await limits!.TakeSlotAsync(limit, Interrupted);

        // The next attempt tells the operator that the key has expired.
        var later = step with { Now = step.Now + time.GetElapsedTime(queued) };
        var hasExpired = step.Attempt.InDoubt && later.HasOutlivedKey(command);
        stopping.ThrowIfCancellationRequested();
        if (slot is null || hasExpired || !IsWanted(step)) return null;

        Queued.Remove(step.Attempt);
        return await SendAsync(command, call, timeout, stopping);
    }

    /// <exception cref="TimeoutException">There is no reply in time.</exception>
    internal async Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        HasSent = true;
        var answer = host.SendAsync(command, call, abandoned.Token);
        try
        {
            return await answer.WaitAsync(timeout, time, stopping);
        }
        catch (TimeoutException) when (!answer.IsFaulted && IsDebugged())
        {
            return await answer.WaitAsync(stopping);
        }
        catch (TimeoutException)
        {
            _ = ReportLateExceptionAsync(command, answer);
            await abandoned.CancelAsync();
            throw;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            _ = ReportLateExceptionAsync(command, answer);
            throw;
        }
    }

    private async Task ReportLateExceptionAsync(SagaCommand command, Task answer)
    {
        // The activation may have ended by then, so this does not continue on its scheduler.
        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (answer.Exception?.InnerException is not { } caught) return;
        if (MethodSteps.FindThrown(command, caught) is { } thrown) OnLateException(thrown);
    }
}
