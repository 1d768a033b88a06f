using System.Globalization;
using Actors.Commands;
using Actors.Leases;
using Actors.Records;

namespace Actors.Sagas.Targets;

/// <summary>Sends a saga's claim to its lock. The claim is in the row, so no outcome of this leaves a request in doubt.</summary>
internal static class ClaimCalls
{
    private const string Queued = "lock-queued";

    /// <summary>Sends the claim once. Throws only if <paramref name="stopping"/> is cancelled.</summary>
    /// <param name="call">The call of the step that declares the lock.</param>
    /// <param name="claim">The claim.</param>
    /// <param name="sender">Sends it.</param>
    /// <param name="stopping">Is cancelled when the activation ends.</param>
    internal static async Task<ClaimOutcome> AttemptAsync(StepCall call, LockClaim claim, StepSender sender, CancellationToken stopping)
    {
        int? otherPermits = null;

        // No other saga waits for one that has neither a lock nor a parent, so it cannot be a part of a deadlock.
        var canDeadlock = call.State.Parent is not null || SagaHolds.Live(call.State).Any(hold => hold.Token is not null);
        var command = new SagaCommand(SagaCommand.LockKind, claim.Lock, "claim", "") { Send = ClaimAsync };
        try
        {
            var sent = DurableCommand.ForStep(command.Name, command.Body, $"{call.RequestId}/{claim.Id}", undoes: null);
            var reply = await sender.SendClaimAsync(command, sent, call.Step.Timeout, stopping);
            return reply is CommandReply.Done done
                ? new ClaimOutcome.Granted(long.Parse(done.Body, CultureInfo.InvariantCulture), otherPermits)
                : new ClaimOutcome.NotGranted(FailureOf(((CommandReply.Refused)reply).Refusal));
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            var detail = $"The lock '{claim.Lock}' did not answer. {exception.GetType().Name}: {exception.Message}";
            var failure = StepFailures.Create(FailureKind.Transient, WireNames.Of(ActorsErrorCode.Unavailable), detail);
            return new ClaimOutcome.NotGranted(failure);
        }

        async Task<CommandReply> ClaimAsync(IGrainFactory grains, CancellationToken token)
        {
            var reply = await grains.GetRecordGrain<IClaimedLockGrain>(GrainTypes.Lock, claim.Lock).ClaimAsync(claim, token);
            if (reply is ClaimReply.Granted granted) otherPermits = granted.OtherPermits;
            return await ToCommandReplyAsync(reply, grains, claim, canDeadlock, token);
        }
    }

    /// <summary>Makes the failure of a step whose lock was not granted in time.</summary>
    internal static CallOutcome.Failed TimedOut(SagaPlanStep step, LockClaim claim) => StepFailures.Create(
        FailureKind.Refused, SagaErrorCodes.LockTimeout, $"The saga did not get the lock '{claim.Lock}' within {step.LockTimeout}.");

    private static async Task<CommandReply> ToCommandReplyAsync(
        ClaimReply reply, IGrainFactory grains, LockClaim claim, bool canDeadlock, CancellationToken cancellationToken)
    {
        if (reply is ClaimReply.Refused refused) return new CommandReply.Refused(refused.Refusal);
        if (reply is ClaimReply.Granted granted)
        {
            return new CommandReply.Done(granted.FencingToken.ToString(CultureInfo.InvariantCulture), Version: 0, Replayed: false);
        }

        var deadlock = canDeadlock ? await DeadlockSearch.ResolveAsync(grains, claim, cancellationToken) : null;
        return new CommandReply.Refused(
            deadlock ?? new Refusal(ActorsErrorCode.LockHeld, $"The saga waits for the lock '{claim.Lock}'.") { Reason = Queued });
    }

    /// <summary>
    /// Returns the failure for the lock's reply. A refusal counts as an invalid attempt, so that the step's ContinueOn cannot skip the step
    /// because of it.
    /// </summary>
    private static CallOutcome.Failed FailureOf(Refusal refusal)
    {
        var code = refusal.Reason ?? WireNames.Of(refusal.Code);
        if (code == Queued) return StepFailures.Create(FailureKind.HeldBack, code, refusal.Detail) with { Notifier = SagaWaitReason.Lock };
        return StepFailures.Create(refusal.Code.IsTransient() ? FailureKind.Transient : FailureKind.Invalid, code, refusal.Detail);
    }
}

/// <summary>How one attempt of a claim has ended. The cases are closed.</summary>
internal abstract record ClaimOutcome
{
    private ClaimOutcome()
    {
    }

    /// <summary>The claim holds the lock.</summary>
    /// <param name="Token">The fencing token.</param>
    /// <param name="OtherPermits">The size that the semaphore has, if the claim has asked for another; otherwise null.</param>
    internal sealed record Granted(long Token, int? OtherPermits) : ClaimOutcome;

    /// <summary>The claim waits, was refused, or got no reply.</summary>
    internal sealed record NotGranted(CallOutcome.Failed Failure) : ClaimOutcome;
}
