namespace Actors.Records;

/// <summary>
/// A grain could not complete a request. <see cref="Code"/> is <see cref="ActorsErrorCode.Fenced"/> (nothing was written: retry),
/// <see cref="ActorsErrorCode.RowHeld"/> or <see cref="ActorsErrorCode.Overloaded"/> (nothing was written: retry later),
/// <see cref="ActorsErrorCode.Unavailable"/> (nothing was written: the silo does not know the record's format), or
/// <see cref="ActorsErrorCode.OutcomeUnknown"/> (retry with the same request id).
/// </summary>
[GenerateSerializer, Alias("Actors.Records.RecordFaultException")]
internal sealed class RecordFaultException : Exception
{
    [NonSerialized]
    private readonly Exception? _cause;

    /// <summary>Creates the exception.</summary>
    /// <param name="code">The kind of failure.</param>
    /// <param name="message">What happened.</param>
    /// <param name="cause">
    /// The original exception, for the silo's log. It is not the inner exception, because those are serialized: a storage exception
    /// cannot be, and the caller would receive a serialization error instead of this one.
    /// </param>
    public RecordFaultException(ActorsErrorCode code, string message, Exception? cause = null)
        : base(message) => (Code, _cause) = (code, cause);

    /// <summary>
    /// The kind of failure: <see cref="ActorsErrorCode.Fenced"/>, <see cref="ActorsErrorCode.RowHeld"/>,
    /// <see cref="ActorsErrorCode.Overloaded"/>, <see cref="ActorsErrorCode.Unavailable"/> or <see cref="ActorsErrorCode.OutcomeUnknown"/>.
    /// A write that can never be stored has <see cref="ActorsErrorCode.InvalidRequest"/>.
    /// </summary>
    [Id(0)]
    public ActorsErrorCode Code { get; private set; }

    /// <summary>Whether the record's row cannot be read: it is damaged, or needs a key or a release that the silo lacks.</summary>
    [Id(1)]
    public bool IsUnreadable { get; init; }

    /// <summary>Whether the store refuses the write however often it is repeated.</summary>
    public bool IsRefused => Code == ActorsErrorCode.InvalidRequest;

    /// <summary>Whether the cause is in this record or this write, so that a retry does not help.</summary>
    public bool IsPermanent => IsUnreadable || IsRefused;

    /// <summary>The original exception; null on the caller's side.</summary>
    public Exception? Cause => _cause;

    /// <inheritdoc/>
    public override string ToString() => Cause is null ? base.ToString() : $"{base.ToString()}{Environment.NewLine} ---> {Cause}";
}
