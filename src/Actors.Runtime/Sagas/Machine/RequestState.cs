namespace Actors.Sagas;

/// <summary>
/// What a saga knows about one request: that of a step, of a member of a group, of an item of a loop, or of an undo. The cases are closed.
/// </summary>
internal abstract record RequestState
{
    private RequestState()
    {
    }

    /// <summary>Returns the state of a request that is neither done nor refused.</summary>
    internal static RequestState Open(bool isInDoubt) => isInDoubt ? InDoubt.Instance : NotSent.Instance;

    /// <summary>No attempt has had an effect, and none is on its way: none was sent, or each was turned away.</summary>
    public sealed record NotSent : RequestState
    {
        internal static NotSent Instance { get; } = new();
    }

    /// <summary>An attempt may have been executed, or may still arrive.</summary>
    public sealed record InDoubt : RequestState
    {
        internal static InDoubt Instance { get; } = new();
    }

    /// <summary>The target has executed the request.</summary>
    /// <param name="Result">Its reply as JSON text.</param>
    /// <param name="Unchanged">Whether it had nothing to change.</param>
    public sealed record Done(string Result, bool Unchanged) : RequestState;

    /// <summary>The target has decided against the request, and no attempt of it will be executed.</summary>
    public sealed record Refused(string Code) : RequestState;
}
