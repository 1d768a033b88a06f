namespace Actors.Commands;

/// <summary>
/// What a reply says about a <see cref="DurableCommand"/>. The cases are closed, and each sender has its own policy for them.
/// </summary>
internal abstract record CommandOutcome
{
    private CommandOutcome()
    {
    }

    internal static CommandOutcome Of(CommandReply reply)
        => reply is CommandReply.Done done ? new Applied(done) : Of(((CommandReply.Refused)reply).Refusal);

    /// <summary>Also classifies the refusals of a saga's start, and those that stand for the response of an HTTP service.</summary>
    internal static Refused Of(Refusal refusal) => refusal.Code.Kind() switch
    {
        RefusalKind.Passing => new Transient(refusal),
        RefusalKind.InDoubt => new InDoubt(refusal),
        RefusalKind.TargetNeedsBuild or RefusalKind.RequestNeedsBuild => new NeedsBuild(refusal),
        RefusalKind.HandlerFailed => new HandlerFailed(refusal),
        _ when refusal.Code == ActorsErrorCode.Purged => new Purged(refusal),
        _ when refusal.Code == ActorsErrorCode.RequestIdReused => new IdReused(refusal),
        _ => new Rejected(refusal),
    };

    /// <summary>The command has taken effect, in this attempt or an earlier one.</summary>
    internal sealed record Applied(CommandReply.Done Reply) : CommandOutcome;

    /// <summary>Every case in which the reply is a refusal. That alone does not rule out an effect.</summary>
    internal abstract record Refused(Refusal Refusal) : CommandOutcome;

    /// <summary>An earlier request with this id has taken effect, and a purge has erased its reply.</summary>
    internal sealed record Purged(Refusal Refusal) : Refused(Refusal);

    /// <summary>Another request has used this id, and may have taken effect. This one never will.</summary>
    internal sealed record IdReused(Refusal Refusal) : Refused(Refusal);

    /// <summary>The target has decided against the command.</summary>
    internal sealed record Rejected(Refusal Refusal) : Refused(Refusal);

    /// <summary>This attempt has done nothing, and time ends the cause.</summary>
    internal sealed record Transient(Refusal Refusal) : Refused(Refusal);

    /// <summary>This attempt may have taken effect. Only a repeat can tell.</summary>
    internal sealed record InDoubt(Refusal Refusal) : Refused(Refusal);

    /// <summary>This attempt has done nothing, because the build that got it cannot run the target or read the command.</summary>
    internal sealed record NeedsBuild(Refusal Refusal) : Refused(Refusal);

    /// <summary>This attempt has done nothing, because the application's code has thrown. A fix or another state can end that.</summary>
    internal sealed record HandlerFailed(Refusal Refusal) : Refused(Refusal);
}
