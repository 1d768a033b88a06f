namespace Actors.Overview;

/// <summary>An entity with a timer whose command could not be executed.</summary>
/// <param name="Type">The entity's type.</param>
/// <param name="Id">The entity's id.</param>
/// <param name="Timer">The name of the timer that has been due for the longest time.</param>
/// <param name="Code">Why it has failed.</param>
/// <param name="Since">When it was due.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.TimerProblem")]
public sealed record TimerProblem(
    [property: Id(0)] string Type,
    [property: Id(1)] string Id,
    [property: Id(2)] string Timer,
    [property: Id(3)] string Code,
    [property: Id(4)] DateTimeOffset Since);

/// <summary>A schedule whose last run has failed, was skipped, or is being retried.</summary>
/// <param name="Name">The schedule's name.</param>
/// <param name="Code">Why.</param>
/// <param name="Since">When the run was due.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.ScheduleProblem")]
public sealed record ScheduleProblem([property: Id(0)] string Name, [property: Id(1)] string Code, [property: Id(2)] DateTimeOffset Since);
