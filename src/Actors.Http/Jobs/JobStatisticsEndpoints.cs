using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Jobs;

/// <summary>The backlog and the rate of each class of jobs over HTTP.</summary>
internal static class JobStatisticsEndpoints
{
    internal static void MapJobStatistics(this IEndpointRouteBuilder v1) => v1
        .MapGet("/job-classes", ListAsync).WithTags("Jobs").WithName("ListJobClasses")
        .WithSummary("Lists the classes of jobs by name, with their unfinished jobs, the age of the oldest waiting one, and their rates.");

    private static async Task<Ok<JobClassListBody>> ListAsync(HttpContext http, ActorsClient actors, CancellationToken cancellationToken)
    {
        var classes = await actors.JobStatistics.ListAsync(cancellationToken).ConfigureAwait(false);
        var pauses = (await actors.Jobs.Pauses.ListAsync(cancellationToken).ConfigureAwait(false)).ToDictionary(pause => pause.Name);
        return TypedResults.Ok(new JobClassListBody([.. classes.Where(jobs => Caller.MayList(http, jobs.Name)).Select(Describe)]));

        JobClassBody Describe(JobStatistics jobs)
        {
            var wholeClass = new Need(Need.Sagas, Verb.See, $"{jobs.Name}/", IsPrefix: true);
            var mayCount = Caller.Can(http, Verb.See) || Caller.Of(http).Can(wholeClass);
            return mayCount ? Of(jobs, pauses.GetValueOrDefault(jobs.Name)) : new JobClassBody(jobs.Name);
        }
    }

    private static JobClassBody Of(JobStatistics jobs, JobPause? pause) => new(
        jobs.Name,
        jobs.Waiting,
        jobs.Later,
        jobs.Running,
        jobs.Retrying,
        jobs.Failed,
        jobs.Age is { } age ? Math.Round(age.TotalSeconds, 1) : null,
        jobs.IsBehind(isPaused: pause is not null) ? true : null,
        jobs.SucceededPerMinute,
        jobs.FailedPerMinute,
        pause is null ? null : new JobPauseBody(pause.Since, pause.By, pause.Reason));

    /// <summary>The classes of jobs.</summary>
    /// <param name="Items">Those that are registered, paused or have jobs, by name.</param>
    internal sealed record JobClassListBody(IReadOnlyList<JobClassBody> Items);

    /// <summary>A class of jobs. The numbers are up to 10 seconds old. Who may see only some of its jobs gets only the name.</summary>
    /// <param name="Name">The name of its jobs.</param>
    /// <param name="Waiting">The jobs whose time has come, and that have not begun.</param>
    /// <param name="Later">The jobs that wait for their time, or their next attempt's. A store without an index leaves it out.</param>
    /// <param name="Running">The jobs in their first attempt.</param>
    /// <param name="Retrying">The jobs with a failed attempt. Between two attempts, they also count as 'later' or 'waiting'.</param>
    /// <param name="Failed">The jobs that wait for an operator.</param>
    /// <param name="AgeSeconds">How long the oldest waiting job has been due. Left out if none waits.</param>
    /// <param name="Behind">True if that is more than an hour, and the class is not paused.</param>
    /// <param name="SucceededPerMinute">The jobs that have succeeded in each of up to 60 minutes. The last is the current one.</param>
    /// <param name="FailedPerMinute">The jobs that have failed for good in the same minutes.</param>
    /// <param name="Pause">Left out unless the class is paused.</param>
    internal sealed record JobClassBody(
        string Name,
        long? Waiting = null,
        long? Later = null,
        long? Running = null,
        long? Retrying = null,
        long? Failed = null,
        double? AgeSeconds = null,
        bool? Behind = null,
        IReadOnlyList<long>? SucceededPerMinute = null,
        IReadOnlyList<long>? FailedPerMinute = null,
        JobPauseBody? Pause = null);

    /// <summary>The pause of a class of jobs.</summary>
    /// <param name="Since">When it began.</param>
    /// <param name="By">The operator.</param>
    /// <param name="Reason">Why.</param>
    internal sealed record JobPauseBody(DateTimeOffset Since, string? By, string? Reason);
}
