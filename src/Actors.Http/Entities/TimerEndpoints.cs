using System.Text.Json;
using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Entities;

/// <summary>The timers of entities over HTTP. They are no part of the entity's body, because they change without its version.</summary>
internal static class TimerEndpoints
{
    internal static void MapTimers(this IEndpointRouteBuilder entities)
    {
        entities.MapGet("/{id}/timers", ListAsync).WithName("ListTimers")
            .WithSummary("Lists the timers of an entity, the next one first, and then its pending sends.")
            .ProducesProblems(ActorsErrorCode.NotFound);
        entities.MapPost("/{id}/timers/{name}/actions/{verb}", ActAsync).WithName("ActOnTimer")
            .WithSummary("Cancels a timer ('cancel'), or tries one that has failed again now ('retry').")
            .ProducesProblems(ActorsErrorCode.NotFound, ActorsErrorCode.RequestIdReused);
    }

    private static async Task<Ok<ListBody<TimerBody>>> ListAsync(
        ActorsClient actors, string type, string id, CancellationToken cancellationToken)
    {
        var timers = await actors.Entities.ListTimersAsync(type, id, cancellationToken).ConfigureAwait(false)
            ?? throw new RefusedException(new Refusal(ActorsErrorCode.NotFound, $"No {type} '{id}' was found."));
        return TypedResults.Ok(new ListBody<TimerBody>([.. timers.Select(Of)]));
    }

    private static async Task<NoContent> ActAsync(
        HttpContext http,
        ActorsClient actors,
        string type,
        string id,
        string name,
        string verb,
        IdempotencyKey key,
        OptionalBody<TimerActionBody> body)
    {
        var known = WireWords.Read<TimerVerb>(verb) ?? throw new RefusedException(
            new Refusal(ActorsErrorCode.NotFound, $"Unknown timer action '{verb}'. Use {WireWords.Of(typeof(TimerVerb))}."));
        var action = new ActOnTimer(name, known) { Reason = body.Value?.Reason, RequestId = key.Value };
        await actors.Entities.ActOnTimerAsync(type, id, action, http.RequestAborted).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static TimerBody Of(TimerDescription timer) => new(
        timer.Name,
        timer.Command,
        JsonElement.Parse(timer.Body),
        timer.DueAt.ToUniversalTime(),
        timer.Failure is { } failure ? Of(failure) : null,
        timer.Target);

    private static TimerFailureBody Of(TimerFailure failure)
        => new(failure.Code, failure.Detail, failure.Attempts, failure.RetryAt.ToUniversalTime());

    /// <summary>A timer: a command that its entity will get once. With a target, it is a send that is not delivered yet.</summary>
    /// <param name="Name">Its name within the entity.</param>
    /// <param name="Command">The command's name; 'start' for the start of a saga.</param>
    /// <param name="Body">The command, with '***' instead of secrets.</param>
    /// <param name="DueAt">When it is due.</param>
    /// <param name="Failure">Why the command could not be executed. Missing: the timer has not fired yet.</param>
    /// <param name="Target">Where a send goes, such as 'entity/wallet/ada'. Missing: the entity itself gets the command.</param>
    internal sealed record TimerBody(
        string Name, string Command, JsonElement Body, DateTimeOffset DueAt, TimerFailureBody? Failure, string? Target);

    /// <summary>Why a timer's command could not be executed. It has changed nothing, and is retried.</summary>
    /// <param name="Code">An error code, or the code with which the target of a send has refused it.</param>
    /// <param name="Detail">What went wrong in the last attempt.</param>
    /// <param name="Attempts">How often it was tried.</param>
    /// <param name="RetryAt">When it is tried again.</param>
    internal sealed record TimerFailureBody(string Code, string Detail, int Attempts, DateTimeOffset RetryAt);

    /// <summary>What an action on a timer needs.</summary>
    /// <param name="Reason">Why, for the audit event.</param>
    internal sealed record TimerActionBody(string? Reason = null);
}
