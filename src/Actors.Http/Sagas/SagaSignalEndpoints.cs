using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

using static Actors.ActorsErrorCode;
using static Actors.Sagas.SagaBodies;

namespace Actors.Sagas;

/// <summary>Signals over HTTP.</summary>
internal static class SagaSignalEndpoints
{
    internal static void MapSagaSignals(this IEndpointRouteBuilder sagas)
        => sagas.MapPost("/{definition}/{id}/signals/{name}", SignalAsync).WithName("SignalSaga")
            .WithSummary("Sends a signal to the step of a saga that waits for it, or will. It can be repeated with the same payload.")
            .Produces<SagaBody>(StatusCodes.Status202Accepted)
            .ProducesProblems(ActorsErrorCode.NotFound, UnknownSagaDefinition, SagaActionConflict, SagaInputDiffers, Purged, TooLarge);

    private static async Task<Versioned<SagaBody>> SignalAsync(
        HttpContext http, ActorsClient actors, string definition, string id, string name, Body<SignalSagaBody> body)
    {
        var handle = actors.Sagas.Get(definition, id);
        var (payload, start) = body.Value;
        if (start is not null) RequireRightToStart(http, handle);

        var sent = start is null
            ? handle.SignalAsync(name, payload, http.RequestAborted)
            : handle.SignalOrStartAsync(name, payload, start.Input, start.Tags, http.RequestAborted);
        return SagaEndpoints.Answer(await sent.ConfigureAwait(false), StatusCodes.Status202Accepted);
    }

    private static void RequireRightToStart(HttpContext http, SagaHandle saga)
    {
        var need = new Need(Need.Sagas, Verb.Start, $"{saga.Definition}/{saga.Id}", IsPrefix: false);
        if (Caller.Of(http).Can(need)) return;
        throw new RefusedException(new Refusal(NotAllowed, $"A signal with 'start' also needs the right '{need.ToRight()}'."));
    }
}
