using Actors.Commands;
using Actors.Contracts;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>Recognizes a repeat of a command, whichever build has sent or executed the first attempt.</summary>
internal static class CommandIdentities
{
    /// <summary>Returns null if the call has no request id.</summary>
    internal static RequestIdentity<CommandReply>? Of(CommandCall call, EntityType? type, TimeSpan retention)
    {
        if (EntityReceipts.IdentityOf(call, retention) is not { } identity) return null;

        var command = type?.FindCommand(call.Command);
        identity = identity with { HadHash = hash => HasForm(hash, call, command) || LegacyReceipts.Matches(hash, call, type) };
        if (command is not { Names.Length: > 1 }) return identity;

        // The same first id for all senders, so that their attempts meet in the cell.
        var calls = EventRequestIds.Under(call, command.Names);
        if (calls.IsEmpty) return identity;
        return identity with
        {
            Id = calls[0].RequestId!,
            BodyHash = EntityReceipts.HashOf(calls[0]),
            Others = [.. calls[1..].Select(other => (other.RequestId!, EntityReceipts.HashOf(other)))],
        };
    }

    private static bool HasForm(Guid hash, CommandCall call, EntityCommandReader? command)
    {
        if (command is null) return false;
        var bodies = call.IgnoresBody ? [call.Body] : OtherForms.Of(call.Body, command.CommandType).Prepend(call.Body);
        return bodies.Any(body => command.Names.Any(name => EntityReceipts.HashOf(call with { Command = name, Body = body }) == hash));
    }
}
