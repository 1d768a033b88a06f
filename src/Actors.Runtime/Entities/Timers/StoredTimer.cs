namespace Actors.Entities;

/// <summary>A timer in the record of its entity.</summary>
internal record StoredTimer
{
    /// <summary>Enough for a failure without its message.</summary>
    internal const int FailureBytes = 200;

    public required string Name { get; init; }

    /// <summary>The command's name.</summary>
    public required string Command { get; init; }

    /// <summary>The command as JSON text, with its secrets marked.</summary>
    public required string Body { get; init; }

    public required DateTimeOffset DueAt { get; init; }

    public TimerFailure? Failure { get; init; }

    /// <summary>The trace of the command whose handler has made it, or null.</summary>
    public string? Trace { get; init; }

    /// <summary>When the timer fires next.</summary>
    internal DateTimeOffset NextAt => Failure?.RetryAt ?? DueAt;

    internal virtual TimerDescription Describe()
        => new() { Name = Name, Command = Command, Body = Body, DueAt = DueAt, Failure = Failure };
}
