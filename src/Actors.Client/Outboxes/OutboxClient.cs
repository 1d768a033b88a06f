using Actors.Calls;

namespace Actors.Outboxes;

/// <summary>Reaches the failed messages in the outboxes of all applications of the cluster.</summary>
internal sealed class OutboxClient(GrainCalls calls)
{
    private const int ReasonLengthMax = 500;

    private IOutboxGrain Grain => calls.Grain<IOutboxGrain>(OutboxRules.GrainType, OutboxRules.GrainKey);

    /// <summary>It waits for processes that do not answer, so an early repeat would only wait again.</summary>
    internal Task<OutboxDescription[]> ListAsync(CancellationToken cancellationToken)
    {
        AllTenants.Require("An outbox");
        return calls.ReadAsync(attempt => Grain.ListAsync(attempt), cancellationToken, wait: OutboxRules.AnswerTimeout);
    }

    /// <exception cref="ActorsException">The action was not carried out, or its outcome is unknown.</exception>
    internal async Task ActAsync(ActOnOutbox action, CancellationToken cancellationToken)
    {
        AllTenants.Require("An outbox");
        if (action.Reason is { Length: > ReasonLengthMax })
        {
            var detail = $"The reason has {action.Reason.Length} characters. Use at most {ReasonLengthMax}.";
            throw new ActorsException(new Refusal(ActorsErrorCode.InvalidRequest, detail));
        }

        // The repeat of a drop would find no message, and report that as a refusal.
        var outcome = await calls.InvokeAsync(attempt => Grain.ActAsync(action, attempt), repeatable: false, cancellationToken)
            .ConfigureAwait(false);
        if (outcome != OutboxOutcome.Done) throw new ActorsException(Explain(outcome, action));
    }

    private static Refusal Explain(OutboxOutcome outcome, ActOnOutbox action) => outcome switch
    {
        OutboxOutcome.NotFound => new Refusal(
            ActorsErrorCode.NotFound,
            $"The outbox '{action.Outbox}' has no failed message {action.MessageId}. Either that name is wrong, or the message was "
            + "delivered or dropped meanwhile. 'actors outbox list' shows the names and ids."),
        OutboxOutcome.NoProcess => new Refusal(
            ActorsErrorCode.Unavailable,
            $"No process of the outbox '{action.Outbox}' is running. Nothing was changed. Start its application, and try again."),
        _ => new Refusal(
            ActorsErrorCode.OutcomeUnknown,
            $"A process of the outbox '{action.Outbox}' has not answered, so the outcome is unknown. "
            + "Check that its application runs and can reach its database, and try again."),
    };
}
