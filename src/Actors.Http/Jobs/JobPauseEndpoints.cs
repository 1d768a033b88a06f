using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Jobs;

/// <summary>The pauses of job classes over HTTP.</summary>
internal static class JobPauseEndpoints
{
    internal static void MapJobPauses(this IEndpointRouteBuilder v1)
        => v1.MapPost("/job-classes/{name}/actions/{verb}", ActAsync).WithName("ActOnJobClass").WithTags("Jobs")
            .WithSummary("Pauses or resumes all jobs with a name. The verb is 'pause' or 'resume'. Attempts that have begun finish.")
            .ProducesProblems(ActorsErrorCode.NotFound, ActorsErrorCode.UnknownSagaDefinition, ActorsErrorCode.SagaActionConflict);

    private static async Task<Ok<JobClassModeBody>> ActAsync(
        ActorsClient actors, string name, string verb, OptionalBody<JobClassActionBody> body, CancellationToken cancellationToken)
    {
        var reason = body.Value?.Reason;
        var acting = verb switch
        {
            "pause" => actors.Jobs.PauseAsync(name, reason, cancellationToken),
            "resume" => actors.Jobs.ResumeAsync(name, reason, cancellationToken),
            _ => throw new RefusedException(new(ActorsErrorCode.NotFound, $"Unknown job class action '{verb}'. Use 'pause' or 'resume'.")),
        };
        await acting.ConfigureAwait(false);
        return TypedResults.Ok(new JobClassModeBody(name, Paused: verb == "pause"));
    }

    /// <summary>An operator's action on a class of jobs.</summary>
    /// <param name="Reason">Why. Kept with the pause, and in the audit event.</param>
    internal sealed record JobClassActionBody(string? Reason = null);

    /// <summary>A class of jobs after an action.</summary>
    /// <param name="Name">The name of the jobs.</param>
    /// <param name="Paused">Whether it is paused.</param>
    internal sealed record JobClassModeBody(string Name, bool Paused);
}
