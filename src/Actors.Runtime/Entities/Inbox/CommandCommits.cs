using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>Decides what a call does to its entity. Pure: it runs again if the cell drops an earlier command.</summary>
internal delegate Decision<EntityState, CommandReply> CommandDecider(RecordImage<EntityState> image, Moment now);

/// <summary>Makes the decision about a call durable together with its receipt, unless the call is a repeat.</summary>
/// <param name="cell">The entity's record.</param>
/// <param name="type">The entity's type.</param>
/// <param name="retention">How long a receipt is kept if its call does not say.</param>
internal sealed class CommandCommits(RecordCell<EntityState> cell, EntityType type, TimeSpan retention)
{
    internal TimeSpan RetentionOf(CommandCall call) => call.RetentionAt(retention);

    /// <exception cref="RequestIdReusedException">The request id belongs to another request. Nothing was written.</exception>
    internal async Task<InboxReply> CommitAsync(CommandCall call, CommandDecider decide)
    {
        var attempt = new Attempt(call, decide, RetentionOf(call));
        var request = attempt.Identify(type);
        CommandReply reply;
        try
        {
            reply = await cell.ExecuteAsync(attempt.Decide, request);
        }
        catch (RequestIdReusedException taken) when (request!.MeetingId != request.Id && taken.Receipt.RequestId == request.MeetingId)
        {
            // Another caller has the bare id, so the tenant's request gets only the receipt of its own.
            reply = await cell.ExecuteAsync(attempt.Decide, request with { Others = [] });
        }

        // A command that changes nothing is a linearizable read. With a request id the cell has already asked the store for the receipt.
        if (attempt.Origin == ReplyOrigin.Unwritten && call.RequestId is null) await cell.ConfirmAsync();
        return new InboxReply(reply, attempt.Origin);
    }

    /// <summary>
    /// One call on its way through the cell. The cell replies with the last thing that it has asked for here: a decision or a receipt's
    /// reply. If it asks for neither, it shares the reply of a copy that is in progress.
    /// </summary>
    private sealed class Attempt(CommandCall call, CommandDecider decide, TimeSpan retention)
    {
        internal ReplyOrigin Origin { get; private set; } = ReplyOrigin.Repeat;

        /// <summary>Returns null if the call has no request id.</summary>
        internal RequestIdentity<CommandReply>? Identify(EntityType type)
        {
            if (call.RequestId is null) return null;

            return CommandIdentities.Of(call, type, retention, ReadReceipt, Tenants.Current);
        }

        internal Decision<EntityState, CommandReply> Decide(RecordImage<EntityState> image, Moment now)
        {
            var decision = EntityReceipts.Settle(call, decide(image, now), image, retention, now);
            Origin = decision.Writes ? ReplyOrigin.Written : ReplyOrigin.Unwritten;
            return decision;
        }

        private CommandReply ReadReceipt(StoredReceipt receipt)
        {
            Origin = ReplyOrigin.Repeat;
            return EntityReceipts.Read(receipt);
        }
    }
}
