using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;

using static Actors.Sagas.SagaBodies;

namespace Actors.Sagas;

/// <summary>Removes from the replies about sagas what the caller may not see.</summary>
internal static class SagaRights
{
    internal static async ValueTask<object?> HideAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var reply = await next(context).ConfigureAwait(false);
        var mayRead = Caller.Can(context.HttpContext, Verb.Read);
        return reply switch
        {
            Versioned<SagaBody> saga when !mayRead => saga.With(HideContents),
            Versioned<SagaBody> saga when !Caller.Can(context.HttpContext, Verb.Operate) => saga.With(HideKeys),
            Ok<ListBody<SagaBody>> { Value: { } list } when !mayRead
                => TypedResults.Ok(list with { Items = [.. list.Items.Select(HideContents)] }),
            _ => reply,
        };
    }

    /// <summary>An operator can repair sagas without reading their inputs and results, which errors, calls and names can quote.</summary>
    internal static SagaBody HideContents(SagaBody saga) => saga with
    {
        Input = null,
        Result = null,
        Error = HideText(saga.Error),
        Cause = HideText(saga.Cause),
        Tags = null,
        Context = null,
        StartedBy = null,
        Parent = null,
        Locks = saga.Locks?.Select(claim => new SagaLockBody(claim.Step, claim.Held)).ToList(),
        Calls = saga.Calls?.Select(call => new SagaCallBody(call.Step, call.Item, call.Undo, call.InDoubt, call.Kind)).ToList(),
    };

    /// <summary>Who has a key before the service does can make the service answer the saga with the reply to another request.</summary>
    private static SagaBody HideKeys(SagaBody saga)
        => saga with { Calls = saga.Calls?.Select(call => call with { IdempotencyKey = null }).ToList() };

    private static SagaErrorBody? HideText(SagaErrorBody? error)
        => error is null ? null : error with { Detail = "The message needs the right to read sagas." };
}
