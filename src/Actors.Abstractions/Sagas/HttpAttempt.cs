namespace Actors.Sagas;

/// <summary>What a saga knows about one attempt of an HTTP request. The meaning of the response depends on it.</summary>
internal sealed record HttpAttempt
{
    public required string IdempotencyKey { get; init; }

    /// <summary>Names the step or undo, and its host. Its calls share a circuit breaker and a concurrency limit.</summary>
    public required string Destination { get; init; }

    public required TimeSpan Timeout { get; init; }

    /// <summary>Whether an earlier attempt may have been executed, or may still be in progress.</summary>
    public required bool InDoubt { get; init; }

    /// <summary>Whether an earlier saga can have sent the same key, because that is not random.</summary>
    public bool HasStableKey { get; init; }

    /// <summary>Whether the request is that of a step that has an undo.</summary>
    public bool CanBeUndone { get; init; }

    /// <summary>The codes that the step retries or continues on.</summary>
    public IReadOnlyList<string> ListedCodes { get; init; } = [];

    /// <summary>Whether an earlier attempt has failed.</summary>
    public required bool IsRetry { get; init; }

    /// <summary>Whether the request is sent although the circuit breaker is open.</summary>
    public required bool IsForced { get; init; }

    /// <summary>The time since the service first said that the request is in progress. An operator's retry starts it again.</summary>
    public required TimeSpan InProgressFor { get; init; }

    /// <summary>Whether the definition is in JSON. A message spells the step's options as the definition does.</summary>
    public bool IsFromJson { get; init; }

    public required ResultUse ResultUse { get; init; }

    /// <summary>The saga's input and results as JSON texts. A service can quote a secret that an earlier step has sent.</summary>
    public required IEnumerable<string> Values { get; init; }
}

/// <summary>What later steps need of a step's response, from least to most.</summary>
internal enum ResultUse
{
    Unknown = 0,

    /// <summary>The request is an undo, so only the status counts.</summary>
    Discarded = 1,
    Stored = 2,
    Whole = 3,
    Members = 4,
}
