using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>What stays of a receipt: whether its request was refused, has changed something, and was a tenant's.</summary>
internal static class PurgedReceipts
{
    /// <summary>The reply to a repeat of a request that succeeded.</summary>
    internal static CommandReply Repeat { get; } = new CommandReply.Refused(new Refusal(
        ActorsErrorCode.Purged,
        "The request with this id was executed, and its reply was purged. It is not executed again. Use a new id for a new request."));

    /// <summary>What stays of a receipt whose encryption key is gone.</summary>
    internal static StoredReceipt Undecryptable { get; } = new(
        "",
        RequestIdentity.AnyBody,
        EntityReceipts.Write(new CommandReply.Refused(new Refusal(
            ActorsErrorCode.Purged,
            "The request with this id was executed or refused. Its reply could not be decrypted, and was purged."))));

    /// <param name="stored">The receipt with its record; null for that of a purged saga's step, which nothing will undo.</param>
    internal static StoredReceipt Clean((RecordKey Key, StoredReceipt Receipt)? stored)
    {
        if (stored is not var (key, receipt)) return Executed(unchanged: false, EntityReceipts.Write);
        if (!key.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal))
        {
            return new StoredReceipt("", RequestIdentity.AnyBody, "{}");
        }

        var reply = EntityReceipts.Read(receipt);
        Func<CommandReply, string> write = EntityReceipts.IsOfTenant(receipt) ? EntityReceipts.WriteOfTenant : EntityReceipts.Write;
        if (reply is CommandReply.Done done) return Executed(done.Unchanged, write);

        var refusal = ((CommandReply.Refused)reply).Refusal;
        var bare = new Refusal(refusal.Code, "The request was refused, and the message was purged.") { Reason = refusal.Reason };
        return new StoredReceipt("", RequestIdentity.AnyBody, write(new CommandReply.Refused(bare)));
    }

    private static StoredReceipt Executed(bool unchanged, Func<CommandReply, string> write)
        => new("", RequestIdentity.PurgedBody, write(new CommandReply.Done("null", Version: 0, Replayed: false, unchanged)));
}
