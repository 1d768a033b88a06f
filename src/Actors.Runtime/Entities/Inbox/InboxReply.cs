using Actors.Commands;

namespace Actors.Entities;

/// <summary>A reply, and whether this call has decided it.</summary>
internal readonly record struct InboxReply(CommandReply Reply, ReplyOrigin Origin)
{
    /// <summary>Whether another attempt of the request has decided the reply. This call has then changed nothing.</summary>
    internal bool IsRepeat => Origin == ReplyOrigin.Repeat;
}

/// <summary>Where the reply to a call comes from.</summary>
internal enum ReplyOrigin
{
    Unknown = 0,

    /// <summary>This call has decided it, and the decision is durable, with a receipt if the call has a request id.</summary>
    Written = 1,

    /// <summary>This call has decided it, and had nothing to write.</summary>
    Unwritten = 2,

    /// <summary>It is from a receipt, or from a copy of the call that was in progress.</summary>
    Repeat = 3,
}
