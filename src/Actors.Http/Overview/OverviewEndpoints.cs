using Actors.Cluster;
using Actors.Locks;
using Actors.Sagas;
using Actors.Security;
using Actors.Subscriptions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Overview;

/// <summary>The whole cluster in one answer.</summary>
internal static class OverviewEndpoints
{
    internal static void MapOverview(this IEndpointRouteBuilder v1) => v1.MapGet("/overview", DescribeAsync)
        .WithName("GetOverview").WithTags("Cluster")
        .WithSummary("Returns how many locks, roles and sagas there are in which state, and what needs attention.");

    private static async Task<Ok<OverviewBody>> DescribeAsync(HttpContext http, ActorsClient actors, CancellationToken cancellationToken)
    {
        var overview = await actors.GetOverviewAsync(cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new OverviewBody(
            overview.At,
            overview.Silos,
            new LockCountsBody(overview.Locks.Held, overview.Locks.Contended, overview.Locks.Waiting),
            new RoleCountsBody(overview.Roles.Led, overview.Roles.Vacant),
            overview.Sagas.ToDictionary(count => WireNames.Of(count.Key), count => count.Value),
            [.. overview.SagaProblems.Select(problem => Of(problem, Caller.Of(http)))],
            [.. overview.VacantRoles.Select(role => new VacantRoleBody(role.Role, role.Since))],
            [.. overview.VacantGroups.Select(group => new VacantGroupBody(group.Group, group.Partitions, group.Since))],
            [.. overview.ContendedLocks.Select(LockBodies.Of)],
            [.. overview.SubscriptionProblems.Select(problem => Of(problem, Caller.Of(http)))],
            [.. overview.TimerProblems.Select(timer => new TimerProblemBody(timer.Type, timer.Id, timer.Timer, timer.Code, timer.Since))],
            [.. overview.ScheduleProblems.Select(schedule => new ScheduleProblemBody(schedule.Name, schedule.Code, schedule.Since))],
            overview.EndedSagasCountedAt,
            [.. overview.StrandedSagas.Select(Of)],
            overview.SagasWithGuessedRefusal,
            overview.SubscriptionsWithRefusedEvents,
            overview.SubscriptionsInLoops,
            [.. overview.LostSilos.Select(ClusterEndpoints.LostSiloBody.Of)],
            overview.Jobs.ToDictionary(count => WireNames.Of(count.Key), count => count.Value),
            overview.JobNames));
    }

    private static StrandedSagasBody Of(StrandedSagas sagas)
        => new(sagas.Definition, sagas.Version, sagas.Code, sagas.Remedy, sagas.Count, sagas.HasMore, sagas.Id, sagas.IsJob ? true : null);

    /// <summary>The text of an error can quote contents, which the right to see the cluster does not include.</summary>
    private static bool CanRead(Caller caller, string area, string name) => caller.Can(new Need(area, Verb.Read, name, IsPrefix: false));

    private static SubscriptionProblemBody Of(SubscriptionProblem problem, Caller caller) => new(
        problem.Name,
        problem.Status,
        problem.DeadLetters,
        problem.Since,
        CanRead(caller, Need.Subscriptions, problem.Name) ? problem.Detail : null,
        problem.Warning);

    private static string DetailOf(SagaProblem problem, Caller caller)
        => CanRead(caller, Need.Sagas, $"{problem.Definition}/{problem.Id}") ? problem.Error.Detail : problem.Error.Code;

    private static SagaProblemBody Of(SagaProblem problem, Caller caller) => new(
        problem.Definition,
        problem.Status,
        problem.Step,
        problem.Direction,
        new SagaBodies.SagaErrorBody(problem.Error.Step, problem.Error.Code, DetailOf(problem, caller)),
        problem.Count,
        problem.HasMore,
        problem.Id,
        problem.Since,
        problem.IsJob ? true : null);

    /// <summary>The cluster at a glance.</summary>
    /// <param name="At">When this was determined. It is determined again at most once a second, and less often in a large cluster.</param>
    /// <param name="Silos">The number of silos by status, such as 'active'.</param>
    /// <param name="Locks">The number of locks.</param>
    /// <param name="Roles">The number of roles.</param>
    /// <param name="Sagas">The number of sagas by status, without jobs.</param>
    /// <param name="SagaProblems">Sagas and jobs with an error, in groups. Stuck ones come first, and only they need an operator.</param>
    /// <param name="VacantRoles">The first 100 roles without a leader.</param>
    /// <param name="VacantGroups">The first 100 partition groups without members.</param>
    /// <param name="ContendedLocks">The 10 locks with the longest waits.</param>
    /// <param name="SubscriptionProblems">
    /// The first 100 subscriptions that have stopped, have dead letters, are over a minute behind, or select events that cannot happen.
    /// </param>
    /// <param name="TimerProblems">The first 100 entities with a timer whose command could not be executed.</param>
    /// <param name="ScheduleProblems">The first 100 schedules whose last run has failed, was skipped, or is being retried.</param>
    /// <param name="EndedSagasCountedAt">
    /// When the sagas that have ended were counted, if that was before 'at'. With 10,000 sagas or more, this is done at most once a minute.
    /// </param>
    /// <param name="StrandedSagas">The first 100 groups of unfinished sagas whose steps no silo has.</param>
    /// <param name="SagasWithGuessedRefusal">
    /// How many sagas took a response for a refusal because of its wording, up to 10,000. They have the tag 'actors:refusal-guessed'.
    /// </param>
    /// <param name="SubscriptionsWithRefusedEvents">The first 100 subscriptions with events that sagas have refused.</param>
    /// <param name="SubscriptionsInLoops">The first 100 whose subscribers have continued a probable loop in the last 10 minutes.</param>
    /// <param name="LostSilos">The silos that were lost in the last 24 hours, the latest first. At most 10.</param>
    /// <param name="Jobs">The number of jobs by status.</param>
    /// <param name="JobNames">The names of the jobs that are registered or stored.</param>
    internal sealed record OverviewBody(
        DateTimeOffset At,
        IReadOnlyDictionary<string, int> Silos,
        LockCountsBody Locks,
        RoleCountsBody Roles,
        IReadOnlyDictionary<string, long> Sagas,
        IReadOnlyList<SagaProblemBody> SagaProblems,
        IReadOnlyList<VacantRoleBody> VacantRoles,
        IReadOnlyList<VacantGroupBody> VacantGroups,
        IReadOnlyList<LockBodies.LockBody> ContendedLocks,
        IReadOnlyList<SubscriptionProblemBody> SubscriptionProblems,
        IReadOnlyList<TimerProblemBody> TimerProblems,
        IReadOnlyList<ScheduleProblemBody> ScheduleProblems,
        DateTimeOffset? EndedSagasCountedAt,
        IReadOnlyList<StrandedSagasBody> StrandedSagas,
        long SagasWithGuessedRefusal,
        IReadOnlyList<string> SubscriptionsWithRefusedEvents,
        IReadOnlyList<string> SubscriptionsInLoops,
        IReadOnlyList<ClusterEndpoints.LostSiloBody> LostSilos,
        IReadOnlyDictionary<string, long> Jobs,
        IReadOnlyList<string> JobNames);

    /// <summary>Sagas that have not ended, and whose steps no silo has. They cannot continue, and take no signals.</summary>
    /// <param name="Definition">The definition.</param>
    /// <param name="Version">The version of the definition that they were started with.</param>
    /// <param name="Code">'definition-missing' or 'definition-changed'.</param>
    /// <param name="Remedy">What to do.</param>
    /// <param name="Count">How many there are.</param>
    /// <param name="HasMore">Whether there can be more, because the count has not finished.</param>
    /// <param name="Id">One of them.</param>
    /// <param name="Job">True if they are jobs, whose class no silo has.</param>
    internal sealed record StrandedSagasBody(
        string Definition, int Version, string Code, string Remedy, long Count, bool HasMore, string Id, bool? Job);

    /// <summary>An entity with a timer that has failed.</summary>
    /// <param name="Type">The entity's type.</param>
    /// <param name="Id">The entity's id.</param>
    /// <param name="Timer">The timer that has been due for the longest time.</param>
    /// <param name="Code">Why it has failed.</param>
    /// <param name="Since">When it was due.</param>
    internal sealed record TimerProblemBody(string Type, string Id, string Timer, string Code, DateTimeOffset Since);

    /// <summary>A schedule that needs attention.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Code">Why its last run was not done.</param>
    /// <param name="Since">When that run was due.</param>
    internal sealed record ScheduleProblemBody(string Name, string Code, DateTimeOffset Since);

    /// <summary>A subscription that needs attention.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Status">Its status.</param>
    /// <param name="DeadLetters">The number of events that wait for an operator.</param>
    /// <param name="Since">When the oldest undelivered event was committed.</param>
    /// <param name="Detail">Why it was paused or has stopped, or the error of a failed event. Only with the right to read it.</param>
    /// <param name="Warning">Why a part of its selection can match nothing.</param>
    internal sealed record SubscriptionProblemBody(
        string Name, SubscriptionStatus Status, int DeadLetters, DateTimeOffset? Since, string? Detail, string? Warning);

    /// <summary>The number of locks.</summary>
    /// <param name="Held">Those with a holder. With more than 1,000 locks, those that have not been used since a restart are not counted.</param>
    /// <param name="Contended">Those that requests wait for.</param>
    /// <param name="Waiting">The waiting requests.</param>
    internal sealed record LockCountsBody(long Held, long Contended, long Waiting);

    /// <summary>The number of roles.</summary>
    /// <param name="Led">Those with a leader.</param>
    /// <param name="Vacant">Those without one.</param>
    internal sealed record RoleCountsBody(long Led, long Vacant);

    /// <summary>Sagas of one definition that have the same status, step and error code.</summary>
    /// <param name="Definition">The definition.</param>
    /// <param name="Status">The status. A running saga retries its step.</param>
    /// <param name="Step">The current step.</param>
    /// <param name="Direction">Whether they carry out their steps or undo them.</param>
    /// <param name="Error">The error of the saga in 'id'.</param>
    /// <param name="Count">How many there are among the first 10,000 sagas of the definition with this status.</param>
    /// <param name="HasMore">Whether the definition has more than 10,000 sagas with this status.</param>
    /// <param name="Id">The saga that has not changed for the longest time.</param>
    /// <param name="Since">When it last changed.</param>
    /// <param name="Job">True if they are jobs. The status 'stuck' then means that they have failed.</param>
    internal sealed record SagaProblemBody(
        string Definition,
        SagaStatus Status,
        string? Step,
        SagaDirection Direction,
        SagaBodies.SagaErrorBody Error,
        int Count,
        bool HasMore,
        string Id,
        DateTimeOffset Since,
        bool? Job);

    /// <summary>A role without a leader.</summary>
    /// <param name="Role">Its name.</param>
    /// <param name="Since">Since when.</param>
    internal sealed record VacantRoleBody(string Role, DateTimeOffset? Since);

    /// <summary>A partition group without members.</summary>
    /// <param name="Group">Its name.</param>
    /// <param name="Partitions">The number of its partitions.</param>
    /// <param name="Since">Since when.</param>
    internal sealed record VacantGroupBody(string Group, int Partitions, DateTimeOffset Since);
}
