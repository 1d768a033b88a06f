using Actors.Commands;

namespace Actors.Entities;

/// <summary>What operators can do with the timers of an entity. The entity's grain implements it.</summary>
[Alias("Actors.Entities.ITimerGrain")]
internal interface ITimerGrain : IGrainWithStringKey
{
    /// <summary>Carries out an action, at most once per request id.</summary>
    [Alias("ActOnTimer")]
    Task<CommandReply> ActOnTimerAsync(ActOnTimer action, CancellationToken cancellationToken);
}

/// <summary>An operator's action on a timer.</summary>
/// <param name="Timer">The timer's name.</param>
/// <param name="Verb">What to do.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.ActOnTimer")]
public sealed record ActOnTimer([property: Id(0)] string Timer, [property: Id(1)] TimerVerb Verb)
{
    /// <summary>Why, for the audit event. At most 500 characters. Default: null.</summary>
    [Id(2)]
    public string? Reason { get; init; }

    /// <summary>Identifies the request over all its attempts. Default: null, the client chooses one.</summary>
    [Id(3)]
    public string? RequestId { get; init; }
}

/// <summary>What operators can do with a timer.</summary>
public enum TimerVerb
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>Tries a timer that has failed again now.</summary>
    Retry = 1,

    /// <summary>Removes the timer. Its command is never executed.</summary>
    Cancel = 2,
}
