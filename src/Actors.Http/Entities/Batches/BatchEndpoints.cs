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

                // The id of an item in a changed batch is new, so a repeat with it could be a second effect.
                var isMisplaced = error.Code == ActorsErrorCode.RequestIdReused && command.Options?.Batch is not null;
                return new(
                    problem.Status, Reply: null, Version: null, Replayed: null, problem, isMisplaced ? null : command.Options?.RequestId);
            }

            var executed = outcome.Value;
            var reply = new JsonText(executed.Body);
            return new(StatusCodes.Status200OK, reply, executed.Version, executed.Replayed, Problem: null, IdempotencyKey: null);
        }
    }

    private static BatchCommand[] CommandsOf(CommandItemBody[] items, string? batchKey)
    {
        var commands = new BatchCommand[items.Length];
        foreach (var ofEntity in items.Index().GroupBy(one => (one.Item.Type, one.Item.Id)))
        {
            var options = OptionsOf([.. ofEntity.Select(one => one.Item)], batchKey);
            foreach (var ((index, item), own) in ofEntity.Zip(options))
            {
                commands[index] = new BatchCommand(item.Type, item.Id, item.Command, item.Body.GetRawText(), own);
            }
        }

        return commands;
    }

    private static IEnumerable<ExecuteOptions> OptionsOf(CommandItemBody[] ofEntity, string? batchKey)
    {
        var options = Array.ConvertAll(ofEntity, item => new ExecuteOptions
        {
            RequestId = item.IdempotencyKey,
            AtMostOnce = (item.IdempotencyKey ?? batchKey) is null,
            IfVersion = item.IfVersion,
            IfExists = item.IfExists is true,
            Fence = item.Fence is { } fence ? new Fence(fence.Lock ?? "", fence.Token) : null,
        });
        if (batchKey is null || options.All(item => item.RequestId is not null)) return options;

        var layout = new BatchLayout(options.Length);
        foreach (var (index, item) in options.Index())
        {
            var hasOtherId = item.RequestId is { } own && own != IdAt(index);
            if (hasOtherId || !EntityRules.AreValid(item.IfVersion, item.Fence)) layout = layout.WithGap(index + 1);
        }

        // An own key that looks like one of this batch must not be taken for that of a changed one.
        return options
            .Select((item, index) => item with { RequestId = item.RequestId ?? IdAt(index) })
            .Select(item => BatchItemId.Parse(item.RequestId)?.Key == batchKey ? item with { Batch = layout } : item);

        string IdAt(int index) => new BatchItemId(batchKey, index + 1, options.Length).ToString();
    }
}
