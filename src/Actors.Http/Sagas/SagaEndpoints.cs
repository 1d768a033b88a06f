using Actors.Feed;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

using static Actors.ActorsErrorCode;
using static Actors.Sagas.SagaBodies;

namespace Actors.Sagas;

/// <summary>Sagas over HTTP.</summary>
internal static class SagaEndpoints
{
    internal static void MapSagas(this IEndpointRouteBuilder v1)
    {
        var sagas = v1.MapGroup("/sagas").WithTags("Sagas").AddEndpointFilter(SagaRights.HideAsync);
        sagas.MapPut("/{definition}/{id}", StartAsync).WithName("StartSaga").WithMetadata(RequestLoad.NewWork)
            .WithSummary("Starts a saga. A repeat with the same input returns the same saga. 'Prefer: wait=N' waits for its end.")
            .Produces<SagaBody>(StatusCodes.Status201Created).ProducesProblems(UnknownSagaDefinition, SagaInputDiffers, Purged, TooLarge);
        sagas.MapGet("/{definition}/{id}", DescribeAsync).WithName("DescribeSaga")
            .WithSummary("Returns a saga as it is now.").ProducesProblems(ActorsErrorCode.NotFound);
        sagas.MapGet("/{definition}/{id}/observe", ObserveAsync).WithName("ObserveSaga")
            .WithSummary("Streams a saga as server-sent events: as it is now, and after each change until its end. 204 after the end.")
            .Produces<SagaBody>(StatusCodes.Status200OK, "text/event-stream").Produces(StatusCodes.Status204NoContent)
            .ProducesProblems(UnknownSagaDefinition, ActorsErrorCode.NotFound, Purged, VersionAhead).WithMetadata(RequestLoad.Streams);
        sagas.MapGet("/{definition}/{id}/history", HistoryAsync).WithName("ListSagaHistory")
            .WithSummary("Lists what has happened to a saga, oldest first.").ProducesProblems(ActorsErrorCode.NotFound);
        sagas.MapGet("/{definition}/{id}/plan", PlanAsync).WithName("GetSagaPlan")
            .WithSummary("Returns the steps that a saga follows, and how far it is with each.").ProducesProblems(ActorsErrorCode.NotFound);
        sagas.MapGet("/{definition}/{id}/result", ResultAsync).WithName("GetSagaResult")
            .WithSummary("Returns 200 with the result or error of a saga that has ended, else 202. 'Prefer: wait=N' waits for the end.")
            .Produces<SagaBody>(StatusCodes.Status202Accepted).ProducesProblems(ActorsErrorCode.NotFound);
        sagas.MapPost("/{definition}/{id}/actions/{verb}", ActAsync).WithName("ActOnSaga")
            .WithSummary("Executes an operator's action on a saga. The verb is 'cancel', 'compensate', 'retry', 'pause', 'resume', 'mark-done' or 'terminate'.")
            .Produces<SagaBody>(StatusCodes.Status202Accepted)
            .ProducesProblems(ActorsErrorCode.NotFound, SagaNotCancellable, SagaActionConflict, PreconditionFailed, RequestIdReused);
        sagas.MapSagaSignals();
        sagas.MapGet("", ListAsync).WithName("ListSagas")
            .WithSummary("Lists sagas by definition, id prefix, status, current step, error code, tag, and start time. Their inputs and results are only included with 'view=full'.").ProducesProblems(InvalidCursor);
        sagas.MapGet("/count", CountAsync).WithName("CountSagas").WithSummary("Counts sagas by status, with the same filters as the list.");
        sagas.MapPost("/actions/{verb}", ActOnManyAsync).WithName("ActOnSagas")
            .WithSummary("Executes an operator's action on the sagas of one page, with the same filters as the list."
                + " Repeat it with the cursor until there is none. Without a status, 'retry' finds stuck sagas, and 'resume' paused ones."
                + " Only 'notExecuted' ends a doubt. Sagas that need a decision of their own are listed in 'skipped'.")
            .ProducesProblems(InvalidCursor, RequestIdReused);
        v1.MapSagaDefinitions();
    }

    /// <summary>A skipped step can be an approval. A saga never turns forward again, so the check still holds at the action.</summary>
    private static void RequireRightToSkip(HttpContext http, SagaDescription saga)
    {
        var need = new Need(Need.Sagas, Verb.Write, $"{saga.Definition}/{saga.Id}", IsPrefix: false);
        if (saga.Direction == SagaDirection.Backward || Caller.Of(http).Can(need)) return;
        throw new RefusedException(new Refusal(
            NotAllowed, $"Marking a step as done makes the saga go on without it, so it also needs the right '{need.ToRight()}'."));
    }

    private static async Task<Versioned<SagaBody>> StartAsync(
        HttpContext http, ActorsClient actors, TimeProvider time, string definition, string id, StartWait wait, Body<StartSagaBody> body)
    {
        var began = time.GetTimestamp();
        var start = await actors.Sagas.StartAsync(
            definition, id, body.Value.Input.GetRawText(), body.Value.Tags, http.RequestAborted).ConfigureAwait(false);
        if (start.Created) http.Response.Headers.Location = JsonReplies.PathOf(http.Request);
        var saga = await wait.AwaitAsync(start, time.GetElapsedTime(began), time, http.RequestAborted).ConfigureAwait(false);
        return Answer(saga, start.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private static async Task<Versioned<SagaBody>> DescribeAsync(ActorsClient actors, string definition, string id, CancellationToken cancellationToken)
        => Answer(await actors.Sagas.Get(definition, id).DescribeAsync(cancellationToken).ConfigureAwait(false));

    private static Task<IResult> ObserveAsync(HttpContext http, ActorsClient actors, string definition, string id, LastEventId last)
    {
        var mayRead = Caller.Can(http, Verb.Read);
        var stream = new RecordStream<SagaDescription>(http, "saga", saga => mayRead ? Of(saga) : SagaRights.HideContents(Of(saga)));
        return stream.OpenAsync(actors.Sagas.Get(definition, id).Observe(last.ToVersion()));
    }

    private static async Task<Ok<ListBody<SagaHistoryEntryBody>>> HistoryAsync(
        ActorsClient actors, string definition, string id, CancellationToken cancellationToken)
    {
        var history = await actors.Sagas.Get(definition, id).HistoryAsync(cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<SagaHistoryEntryBody>([.. history.Select(Of)]));
    }

    private static async Task<Ok<SagaPlanBody>> PlanAsync(ActorsClient actors, string definition, string id, CancellationToken cancellationToken)
        => TypedResults.Ok(Of(await actors.Sagas.Get(definition, id).PlanAsync(cancellationToken).ConfigureAwait(false)));

    private static async Task<Versioned<SagaBody>> ResultAsync(
        ActorsClient actors, string definition, string id, Wait wait, CancellationToken cancellationToken)
    {
        var saga = await actors.Sagas.Get(definition, id).WaitAsync(wait.Time, cancellationToken).ConfigureAwait(false);
        return Answer(saga, saga.IsFinal ? StatusCodes.Status200OK : StatusCodes.Status202Accepted);
    }

    private static async Task<Versioned<SagaBody>> ActAsync(
        HttpContext http,
        ActorsClient actors,
        string definition,
        string id,
        string verb,
        IdempotencyKey key,
        IfMatch match,
        OptionalBody<SagaActionBody> body,
        CancellationToken cancellationToken)
    {
        if ((body.Value?.Input ?? body.Value?.Result) is not null && !Caller.Can(http, Verb.Write))
        {
            throw new RefusedException(new Refusal(NotAllowed, $"An input or a result decides what the saga does, so it also needs the right 'sagas:write:{definition}/{id}'."));
        }

        var handle = actors.Sagas.Get(definition, id);
        if (Read(verb) == SagaVerb.MarkDone) RequireRightToSkip(http, await handle.DescribeAsync(cancellationToken).ConfigureAwait(false));
        var action = new ActOnSaga
        {
            Verb = Read(verb),
            Reason = body.Value?.Reason,
            Input = body.Value?.Input?.GetRawText(),
            Result = body.Value?.Result?.GetRawText(),
            Step = body.Value?.Step,
            Item = body.Value?.Item,
            NotExecuted = body.Value?.NotExecuted,
            NewKey = body.Value?.NewKey is true,
            RequestId = key.Value ?? Guid.NewGuid().ToString("N"),
            IfVersion = match.Tags is null ? null : await match.Tags.ForWriteAsync(ReadAsync).ConfigureAwait(false),
        };
        if (action is { Verb: SagaVerb.Retry, IfVersion: not null })
        {
            var current = await handle.DescribeAsync(cancellationToken).ConfigureAwait(false);
            SagaSkips.CheckConditionalRetry(current, action, body.Value?.AfterRestore is true);
        }

        return Answer(await handle.ActAsync(action, cancellationToken).ConfigureAwait(false), StatusCodes.Status202Accepted);

        async Task<long?> ReadAsync() => (await handle.DescribeAsync(cancellationToken).ConfigureAwait(false)).Version;
    }

    private static SagaVerb Read(string verb) => WireWords.Read<SagaVerb>(verb)
        ?? throw new RefusedException(new Refusal(ActorsErrorCode.NotFound, $"Unknown saga action '{verb}'. Use {WireWords.Of(typeof(SagaVerb))}."));

    private static async Task<Ok<ChangedSagasBody>> ActOnManyAsync(
        HttpContext http,
        ActorsClient actors,
        string verb,
        SagaFilter filter,
        Page page,
        IdempotencyKey key,
        OptionalBody<SagasActionBody> body,
        CancellationToken cancellationToken)
    {
        var known = Read(verb);
        if (filter.Request.RefuseEmptyPrefix() is { } empty) throw new RefusedException(empty);
        var request = filter.Request with { Limit = page.Limit, Cursor = page.Cursor, IsSummary = true };
        if (request is { Statuses: [], IsRetrying: false })
        {
            request = known switch
            {
                SagaVerb.Retry => request with { Statuses = [SagaStatus.Stuck] },
                SagaVerb.Resume => request with { Statuses = [SagaStatus.Paused] },
                _ => throw RequestHeaders.Refuse("Name the status of the sagas, such as '?status=running'."),
            };
        }

        var notExecuted = body.Value?.NotExecuted;
        if (notExecuted is not null) SagaSkips.CheckConfirmation(known, request, notExecuted);
        var found = await actors.Sagas.ListAsync(request, cancellationToken).ConfigureAwait(false);
        if (known == SagaVerb.MarkDone)
        {
            foreach (var saga in found.Items) RequireRightToSkip(http, saga);
        }

        var requestId = key.Value ?? Guid.NewGuid().ToString("N");
        var changed = 0;
        var rules = new BulkRules(known, request.Code == SagaErrorCodes.Restored, body.Value?.AfterRefusal is true)
        {
            ConfirmsNotExecuted = notExecuted is not null,
        };
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(found.Items.Where(saga => rules.Check(saga) is null), parallel, ActAsync).ConfigureAwait(false);

        var skipped = found.Items.Select(saga => SagaSkips.Describe(saga, rules)).OfType<SkippedSagaBody>().ToList();
        var reply = new ChangedSagasBody(changed, found.Items.Length - changed, found.NextCursor, skipped.Count == 0 ? null : skipped);
        return TypedResults.Ok(reply);

        async ValueTask ActAsync(SagaDescription saga, CancellationToken attempt)
        {
            // Otherwise a restored saga could compensate before it has said that it needs a review.
            if (known == SagaVerb.Compensate && saga.Status != SagaStatus.Stuck) return;

            var command = new ActOnSaga
            {
                Verb = known,
                Reason = body.Value?.Reason,
                NotExecuted = notExecuted,
                RequestId = requestId,
                IfVersion = saga.Version,
            };
            try
            {
                await actors.Sagas.Get(saga.Definition, saga.Id).ActAsync(command, attempt).ConfigureAwait(false);
                Interlocked.Increment(ref changed);
            }
            catch (ActorsException exception) when (exception.Code is PreconditionFailed or SagaActionConflict or SagaNotCancellable or ActorsErrorCode.NotFound)
            {
                // Somebody else has acted on it since it was listed, or its definition is missing. It is counted as not changed.
            }
        }
    }

    private static async Task<Ok<ListBody<SagaBody>>> ListAsync(
        ActorsClient actors,
        SagaFilter filter,
        QueryWord<SagaOrder> order,
        View view,
        Page page,
        CancellationToken cancellationToken)
    {
        var request = filter.Request with
        {
            Limit = page.Limit,
            Cursor = page.Cursor,
            IsSummary = view.IsSummary ?? true,
            Order = order.Value,
        };
        var found = await actors.Sagas.ListAsync(request, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new ListBody<SagaBody>([.. found.Items.Select(Of)], found.NextCursor));
    }

    private static async Task<Ok<SagaCountBody>> CountAsync(ActorsClient actors, SagaFilter filter, CancellationToken cancellationToken)
    {
        var asOf = filter.Request.AsOf ?? await actors.Sagas.ReadClockAsync(cancellationToken).ConfigureAwait(false);
        var counts = await actors.Sagas.CountByStatusAsync(filter.Request, cancellationToken).ConfigureAwait(false);
        var byStatus = counts.ToDictionary(one => WireNames.Of(one.Status), one => one.Count);
        return TypedResults.Ok(new SagaCountBody(byStatus.Values.Sum(), byStatus, AsOf.Write(asOf)));
    }

    internal static Versioned<SagaBody> Answer(SagaDescription saga, int status = StatusCodes.Status200OK)
        => new(Of(saga), saga.Version, status: status);
}
