namespace Actors;

/// <summary>
/// A request did not succeed. Either it was refused, and nothing changed, or its outcome is unknown
/// (<see cref="ActorsErrorCode.OutcomeUnknown"/>). <see cref="Code"/> tells which.
/// </summary>
public class ActorsException : Exception
{
    private bool _attemptUnanswered;
    private string? _refusedBy;

    /// <summary>Creates the exception of a refusal.</summary>
    public ActorsException(Refusal refusal, Exception? inner = null)
        : base((refusal ?? throw new ArgumentNullException(nameof(refusal))).Explanation, inner) => Refusal = refusal;

    /// <summary>The refusal, with its details.</summary>
    public Refusal Refusal { get; private set; }

    /// <summary>The error code.</summary>
    public ActorsErrorCode Code => Refusal.Code;

    /// <summary>
    /// Whether the same request may succeed later: the service did not respond, is overloaded, waits for a transaction in its
    /// database, is recovering from a restore, or is building an index; or a batch has not sent the item.
    /// </summary>
    public bool IsTransient => Code.IsTransient();

    /// <summary>
    /// Whether an earlier attempt of the refused call was never answered. It may still arrive and be carried out, so cancel the request
    /// unless you repeat it. Only set for requests that acquire a lock.
    /// </summary>
    public bool AttemptUnanswered { get => _attemptUnanswered; init => _attemptUnanswered = value; }

    /// <summary>The record that has refused a command, such as "entity/stock/apple"; otherwise null.</summary>
    internal string? RefusedBy { get => _refusedBy; init => _refusedBy = value; }

    /// <summary>Sets the members of a derived exception that Orleans has created without a constructor.</summary>
    internal void Restore(Refusal refusal, bool attemptUnanswered, string? refusedBy)
    {
        Refusal = refusal;
        _attemptUnanswered = attemptUnanswered;
        _refusedBy = refusedBy;
    }
}
