using Actors.Records;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;
using static Actors.Schedules.ScheduleBodies;

namespace Actors.Schedules;

/// <summary>Schedules over HTTP.</summary>
internal static class ScheduleEndpoints
{
    internal static void MapSchedules(this IEndpointRouteBuilder v1)
    {
        var schedules = v1.MapGroup("/schedules").WithTags("Schedules");
        schedules.MapGet("", ListAsync).WithName("ListSchedules").WithSummary("Lists schedules by name.").ProducesProblems(InvalidCursor);
        schedules.MapGet("/{name}", DescribeAsync).WithName("DescribeSchedule")
            .WithSummary("Returns a schedule with its next and last runs.").ProducesProblems(ActorsErrorCode.NotFound);
        schedules.MapPut("/{name}", PutAsync).WithName("PutSchedule")
            .WithSummary("Creates or replaces a schedule, which enqueues a job, starts a saga or sends a command at fixed times.")
            .Produces<ScheduleBody>(StatusCodes.Status201Created)
            .ProducesProblems(
                InvalidSchedule, UnknownEntityType, UnknownSagaDefinition, UnknownCommand, InvalidCommand, PreconditionFailed);
        schedules.MapPost("/{name}/actions/{verb}", ActAsync).WithName("ActOnSchedule")
            .WithSummary("Pauses or resumes a schedule, or runs it now ('run').")
            .ProducesProblems(ActorsErrorCode.NotFound, ScheduleBusy, RequestIdReused);
        schedules.MapDelete("/{name}", DeleteAsync).WithName("DeleteSchedule")
            .WithSummary("Deletes a schedule. If a silo registers it, that silo's next start creates it again.")
            .ProducesProblems(PreconditionFailed);
    }

    private static async Task<Ok<ListBody<ScheduleBody>>> ListAsync(
        HttpContext http, ActorsClient actors, string? prefix, string? tag, Page page)
    {
        var request = new ListSchedules { Prefix = prefix ?? "", Tag = tag, Limit = page.Limit, Cursor = page.Cursor };
        var found = await actors.Schedules.ListAsync(request, http.RequestAborted).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<ScheduleBody>([.. found.Items.Select(schedule => Show(http, schedule))], found.NextCursor));
    }

    private static async Task<Versioned<ScheduleBody>> DescribeAsync(HttpContext http, ActorsClient actors, string name)
        => await actors.Schedules.DescribeAsync(name, http.RequestAborted).ConfigureAwait(false) is { } schedule
            ? Answer(http, schedule)
            : throw new RefusedException(new Refusal(ActorsErrorCode.NotFound, $"There is no schedule '{name}'. Create it with PUT."));

    private static async Task<Versioned<ScheduleBody>> PutAsync(
        HttpContext http, ActorsClient actors, string name, IfMatch match, IfAbsent absent, Body<PutScheduleBody> body)
    {
        var reply = await match.PutAsync(VersionAsync, WriteAsync).ConfigureAwait(false);
        if (!reply.Created) return Answer(http, reply.Schedule);

        http.Response.Headers.Location = JsonReplies.PathOf(http.Request);
        return Answer(http, reply.Schedule, StatusCodes.Status201Created);

        // A schedule that does not exist has version 0.
        Task<ScheduleReply.Done> WriteAsync(long? version)
        {
            // An operator who changes the time of a tenant's schedule has no way to name that tenant.
            var schedule = body.Value.Read() with { KeepsContext = true };
            return actors.Schedules.PutIfAsync(name, schedule, absent.IsSet ? 0 : version, http.RequestAborted);
        }

        async Task<long?> VersionAsync()
            => (await actors.Schedules.DescribeAsync(name, http.RequestAborted).ConfigureAwait(false))?.Version;
    }

    private static async Task<Versioned<ScheduleBody>> ActAsync(
        HttpContext http, ActorsClient actors, string name, string verb, IdempotencyKey key, OptionalBody<ScheduleActionBody> body)
    {
        var known = WireWords.Read<ScheduleVerb>(verb) ?? throw new RefusedException(
            new Refusal(ActorsErrorCode.NotFound, $"Unknown schedule action '{verb}'. Use {WireWords.Of(typeof(ScheduleVerb))}."));
        var action = new ActOnSchedule(known) { Reason = body.Value?.Reason, RequestId = key.Value };
        return Answer(http, await actors.Schedules.ActAsync(name, action, http.RequestAborted).ConfigureAwait(false));
    }

    private static async Task<NoContent> DeleteAsync(ActorsClient actors, string name, IfMatch match, CancellationToken cancellationToken)
    {
        if (match.Tags is null)
        {
            await actors.Schedules.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            var current = await actors.Schedules.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
            await match.DeleteAsync(actors.Entities.Calls, GrainTypes.Schedule, name, current?.Version, cancellationToken)
                .ConfigureAwait(false);
        }

        return TypedResults.NoContent();
    }

    private static Versioned<ScheduleBody> Answer(HttpContext http, ScheduleDescription schedule, int status = StatusCodes.Status200OK)
        => new(Show(http, schedule), schedule.Version, status: status);

    private static ScheduleBody Show(HttpContext http, ScheduleDescription schedule)
        => Of(schedule, showsContents: Caller.Of(http).Can(new Need(Need.Schedules, Verb.Read, schedule.Name, IsPrefix: false)));
}
