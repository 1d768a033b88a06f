namespace Actors.Erasure;

/// <summary>Options of one purge.</summary>
public sealed record PurgeOptions
{
    /// <summary>Why, in up to 500 characters. It is stored in the audit event, so it must have no personal data. Default: none.</summary>
    public string? Reason { get; init; }

    /// <summary>
    /// Identifies the request, 1 to 512 characters. A repeat within a day waits for the same purge, and removes nothing that was created
    /// since. Default: null, a new id for each call, which covers the retries within the call.
    /// </summary>
    /// <remarks>To purge the sagas that an earlier purge has left unfinished, use a new id.</remarks>
    public string? RequestId { get; init; }
}
