using Actors.Commands;
using Actors.Entities.Reads;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Entities.Batches;

/// <summary>Reads and commands many entities in one request.</summary>
internal static class BatchEndpoints
{
    internal static void MapBatches(this IEndpointRouteBuilder v1)
    {
        var batch = v1.MapGroup("/batch").WithTags("Entities");
        batch.MapPost("/read", ReadAsync).WithName("ReadBatch")
            .WithSummary("Reads up to 10,000 entities, and returns an outcome for each. They are no snapshot.");
        batch.MapPost("/execute", ExecuteAsync).WithName("ExecuteBatch").WithMetadata(RequestLoad.NewWork)
            .WithSummary("Sends up to 10,000 commands, and returns an outcome for each. They are no transaction.");
    }

    private static async Task<Ok<ReadOutcomesBody>> ReadAsync(HttpContext http, ActorsClient actors, Body<ReadBatchBody> body)
    {
        var maxAge = body.Value.MaxAgeSeconds is { } seconds ? ReadQuery.AgeOf(seconds) : (TimeSpan?)null;
        var reads = Array.ConvertAll(
            Batch.Take(body.Value.Items), item => new BatchRead(item.Type, item.Id, ReadQuery.OptionsOf(item.MinVersion, maxAge)));
        var guard = new BatchGuard(http, Verb.Read);
        var admission = BatchAdmission.Begin(http);
        var outcomes = await actors.Entities.Batches.ReadAsync(reads, SendAsync, http.RequestAborted).ConfigureAwait(false);

        var items = outcomes.Zip(reads, Describe).ToList();
        return TypedResults.Ok(new ReadOutcomesBody(items.Count(item => item.Problem is not null), items));

        Task<EntityDescription?> SendAsync(BatchRead read, CancellationToken cancel)
        {
            guard.Authorize(read.Type, read.Id);
            if (actors.Entities.Batches.IsCached(read)) return actors.Entities.ReadItemAsync(read, cancel);
            return admission.SendAsync(() => actors.Entities.ReadItemAsync(read, cancel), EntityBatches.LengthOf, cancel);
        }

        ReadOutcomeBody Describe(BatchOutcome<EntityDescription?> outcome, BatchRead read)
        {
            if (outcome is { Error: null, Value: { } entity }) return new(StatusCodes.Status200OK, EntityBody.Of(entity), Problem: null);
            var problem = guard.Report(outcome.Error ?? new ActorsException(EntityEndpoints.RefuseMissing(read.Type, read.Id)));
            return new(problem.Status, Entity: null, problem);
        }
    }

    private static async Task<Ok<CommandOutcomesBody>> ExecuteAsync(
        HttpContext http, ActorsClient actors, IdempotencyKey key, Body<CommandBatchBody> body)
    {
        var commands = CommandsOf(Batch.Take(body.Value.Items), key.Value);
        var guard = new BatchGuard(http, Verb.Write);
        var admission = BatchAdmission.Begin(http);
        var outcomes = await actors.Entities.Batches.ExecuteAsync(commands, SendAsync, http.RequestAborted).ConfigureAwait(false);

        var items = outcomes.Zip(commands, Describe).ToList();
        return TypedResults.Ok(new CommandOutcomesBody(items.Count(item => item.Problem is not null), items));

        Task<Executed> SendAsync(BatchCommand command, Func<Task<Executed>> send, CancellationToken cancel)
        {
            guard.Authorize(command.Type, command.Id);
            return admission.SendAsync(send, reply => reply.Body.Length, cancel);
        }

        CommandOutcomeBody Describe(BatchOutcome<Executed> outcome, BatchCommand command)
        {
            if (outcome.Error is { } error)
            {
                var problem = guard.Report(error);
                return new(problem.Status, Reply: null, Version: null, Replayed: null, problem, command.Options?.RequestId);
            }

            var executed = outcome.Value;
            var reply = new JsonText(executed.Body);
            return new(StatusCodes.Status200OK, reply, executed.Version, executed.Replayed, Problem: null, IdempotencyKey: null);
        }
    }

    private static BatchCommand[] CommandsOf(CommandItemBody[] items, string? batchKey)
    {
        if (batchKey is not null) RequireOwnKeys(items);
        return Array.ConvertAll(
            items, item => new BatchCommand(item.Type, item.Id, item.Command, item.Body.GetRawText(), OptionsOf(item, batchKey)));
    }

    /// <summary>An id that follows from an item's position would be another one if the caller changed or reordered the batch.</summary>
    private static void RequireOwnKeys(CommandItemBody[] items)
    {
        var counts = items.CountBy(item => (item.Type, item.Id)).ToDictionary();
        var index = Array.FindIndex(items, item => item.IdempotencyKey is null && counts[(item.Type, item.Id)] > 1);
        if (index < 0) return;

        var detail = $"Item {index} is one of several commands for its entity, and the batch's Idempotency-Key cannot tell them apart. "
            + "Nothing was done. Give each of them its own 'idempotencyKey'.";
        throw new ActorsException(new Refusal(ActorsErrorCode.InvalidRequest, detail));
    }

    private static ExecuteOptions OptionsOf(CommandItemBody item, string? batchKey)
    {
        // Receipts are stored under this form of the id, so it must not change.
        var requestId = item.IdempotencyKey ?? (batchKey is null ? null : $"{batchKey}#1/1");
        return new ExecuteOptions
        {
            RequestId = requestId,
            AtMostOnce = requestId is null,
            IfVersion = item.IfVersion,
            IfExists = item.IfExists is true,
            Fence = item.Fence is { } fence ? new Fence(fence.Lock ?? "", fence.Token) : null,
        };
    }
}
