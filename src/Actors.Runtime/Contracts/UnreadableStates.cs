using Actors.Commands;

namespace Actors.Contracts;

/// <summary>The refusal of a command whose entity has a state that this build cannot read.</summary>
internal static class UnreadableStates
{
    internal static bool IsRefusal(CommandReply reply) => reply is CommandReply.Refused { Refusal.Code: ActorsErrorCode.StateUnreadable };

    /// <summary>
    /// Returns a reply as its caller understands it. A saga of 0.2.0 would take the new code for final and compensate, so it gets one for
    /// which it waits.
    /// </summary>
    internal static CommandReply For(CommandCall call, CommandReply reply)
    {
        if (!IsRefusal(reply)) return reply;

        var refusal = ((CommandReply.Refused)reply).Refusal;
        var waitsForBuilds = call.RetriedCodes.Contains(WireNames.Of(ActorsErrorCode.UnknownEntityType));
        if (!waitsForBuilds || call.Retries(refusal)) return reply;
        return new CommandReply.Refused(refusal with { Code = ActorsErrorCode.UnknownEntityType, Reason = WireNames.Of(refusal.Code) });
    }
}
