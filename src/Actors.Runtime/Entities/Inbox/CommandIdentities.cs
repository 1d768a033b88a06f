using Actors.Commands;
using Actors.Contracts;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>Recognizes a repeat of a command, whichever build has sent or executed the first attempt.</summary>
internal static class CommandIdentities
{
    /// <summary>Returns what tells a repeat of the call from other requests.</summary>
    /// <param name="call">A call that has a request id.</param>
    /// <param name="type">The entity's type.</param>
    /// <param name="retention">How long its receipt is kept.</param>
    /// <param name="read">Makes the reply to a repeat from its receipt.</param>
    /// <param name="caller">The caller's tenant, or null.</param>
    internal static RequestIdentity<CommandReply> Of(
        CommandCall call, EntityType type, TimeSpan retention, Func<StoredReceipt, CommandReply> read, string? caller)
    {
        var command = type.FindCommand(call.Command);
        var identity = new RequestIdentity<CommandReply>(call.RequestId!, HashOf(call), retention, EntityReceipts.Write, ReadMarked)
        {
            HadHash = hash => HasForm(hash, call, command) || LegacyRequests.HadHash(hash, call, type),
        };
        if (ScopedRequests.TenantOf(call, caller) is { } tenant) return ScopedRequests.Scope(identity, tenant);
        if (command is not { Names.Length: > 1 }) return identity;

        // The same first id for all senders, so that their attempts meet in the cell.
        var calls = EventRequestIds.Under(call, command.Names);
        if (calls.IsEmpty) return identity;
        return identity with
        {
            Id = calls[0].RequestId!,
            BodyHash = HashOf(calls[0]),
            Others = [.. calls[1..].Select(renamed => (renamed.RequestId!, HashOf(renamed)))],
        };

        // A member of the reply may have become a secret since it was stored.
        CommandReply ReadMarked(StoredReceipt receipt)
        {
            var reply = read(receipt);
            return reply is CommandReply.Done done ? done with { Body = DeclaredSecrets.Mark(done.Body, command?.ReplyType) } : reply;
        }
    }

    private static Guid HashOf(CommandCall call)
    {
        var command = call.Undoes is { } undoes ? $"{call.Command}\0{undoes}" : call.Command;
        return RequestIdentity.HashOf(command, call.IgnoresBody ? null : call.Body);
    }

    private static bool HasForm(Guid hash, CommandCall call, EntityCommandReader? command)
    {
        if (command is null) return false;
        var bodies = call.IgnoresBody ? [call.Body] : OtherForms.Of(call.Body, command.CommandType).Prepend(call.Body);
        return bodies.Any(body => command.Names.Any(name => HashOf(call with { Command = name, Body = body }) == hash));
    }
}
