using System.Globalization;
using Actors.Commands;
using Actors.Leases;
using Actors.Records;

namespace Actors.Sagas.Targets;

/// <summary>Sends a saga's claim to its lock. The claim is in the row, so no outcome of this leaves a request in doubt.</summary>
internal static class ClaimCalls
{
    private const string Queued = "lock-queued";

    /// <summary>
    /// Sends the claim once. The result of a grant is the fencing token. Throws only if <paramref name="stopping"/> is cancelled.
    /// </summary>
    /// <param name="call">The call of the step that declares the lock.</param>
    /// <param name="claim">The claim.</param>
    /// <param name="sender">Sends it.</param>
    /// <param name="stopping">Is cancelled when the activation ends.</param>
    internal static async Task<CallOutcome> AttemptAsync(StepCall call, LockClaim claim, StepSender sender, CancellationToken stopping)
    {
        // No other saga waits for one that has neither a lock nor a parent, so it cannot be a part of a deadlock.
        var canDeadlock = call.State.Parent is not null || SagaHolds.Live(call.State).Any(hold => hold.Token is not null);
        var command = new SagaCommand(SagaCommand.LockKind, claim.Lock, "claim", "")
        {
            Send = (grains, token) => ClaimAsync(grains, claim, canDeadlock, token),
        };
        try
        {
            var sent = DurableCommand.ForStep(command.Name, command.Body, $"{call.RequestId}/{claim.Id}", undoes: null);
            return OutcomeOf(await sender.SendClaimAsync(command, sent, call.Step.Timeout, stopping));
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            var detail = $"The lock '{claim.Lock}' did not answer. {exception.GetType().Name}: {exception.Message}";
            return StepFailures.Create(FailureKind.Transient, WireNames.Of(ActorsErrorCode.Unavailable), detail);
        }
    }

    private static async Task<CommandReply> ClaimAsync(
        IGrainFactory grains, LockClaim claim, bool canDeadlock, CancellationToken cancellationToken)
    {
        var reply = await grains.GetRecordGrain<IClaimedLockGrain>(GrainTypes.Lock, claim.Lock).ClaimAsync(claim, cancellationToken);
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
    /// Returns the outcome for the lock's reply. A refusal counts as an invalid attempt, so that the step's ContinueOn cannot skip the step
    /// because of it.
    /// </summary>
    private static CallOutcome OutcomeOf(CommandReply reply)
    {
        if (reply is not CommandReply.Refused { Refusal: var refusal }) return new CallOutcome.Done(((CommandReply.Done)reply).Body);

        var code = refusal.Reason ?? WireNames.Of(refusal.Code);
        if (code == Queued) return StepFailures.Create(FailureKind.HeldBack, code, refusal.Detail) with { Notifier = SagaWaitReason.Lock };
        return StepFailures.Create(refusal.Code.IsTransient() ? FailureKind.Transient : FailureKind.Invalid, code, refusal.Detail);
    }
}
