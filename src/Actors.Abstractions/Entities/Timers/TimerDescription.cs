namespace Actors.Entities;

/// <summary>A timer of an entity: a command that the entity will get once, or a send that it has not delivered yet.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Entities.TimerDescription")]
public sealed record TimerDescription
{
    /// <summary>The timer's name within its entity.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The command's name in kebab case; "start" for the start of a saga.</summary>
    [Id(1)]
    public required string Command { get; init; }

    /// <summary>The command as JSON text.</summary>
    [Id(2)]
    public required string Body { get; init; }

    /// <summary>When the timer is due, by the database's clock.</summary>
    [Id(3)]
    public required DateTimeOffset DueAt { get; init; }

    /// <summary>Why the command could not be executed; null if the timer has not fired yet.</summary>
    [Id(4)]
    public TimerFailure? Failure { get; init; }

    /// <summary>Where a send goes, such as "entity/wallet/ada" or "saga/charge/i-1"; null for a timer of the entity itself.</summary>
    [Id(5)]
    public string? Target { get; init; }
}

/// <summary>Why a timer's command could not be executed. It has changed nothing, and is retried.</summary>
/// <param name="Code">An error code in kebab case, or the code with which the target of a send has refused it.</param>
/// <param name="Detail">What went wrong in the last attempt.</param>
/// <param name="Attempts">How often it was tried.</param>
/// <param name="RetryAt">When it is tried again.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.TimerFailure")]
public sealed record TimerFailure(
    [property: Id(0)] string Code,
    [property: Id(1)] string Detail,
    [property: Id(2)] int Attempts,
    [property: Id(3)] DateTimeOffset RetryAt);
