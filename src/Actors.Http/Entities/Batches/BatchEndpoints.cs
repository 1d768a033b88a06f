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
        batch.MapPost("/read", ReadAsync).WithName(Need.ReadBatch)
            .WithSummary("Reads up to 10,000 entities, and returns an outcome for each. They are no snapshot.");
        batch.MapPost("/execute", ExecuteAsync).WithName(Need.ExecuteBatch)
            .WithSummary("Sends up to 10,000 commands, and returns an outcome for each. They are no transaction.");
    }

    private static async Task<Ok<ReadOutcomesBody>> ReadAsync(HttpContext http, ActorsClient actors, Body<ReadBatchBody> body)
    {
        var maxAge = body.Value.MaxAgeSeconds is { } seconds ? ReadQuery.AgeOf(seconds) : (TimeSpan?)null;
        var reads = Array.ConvertAll(
            Batch.Take(body.Value.Items), item => new BatchRead(item.Type, item.Id, ReadQuery.OptionsOf(item.MinVersion, maxAge)));
        var guard = new BatchGuard(http, Verb.Read);
        var outcomes = await actors.Entities.Batches.ReadAsync(
            reads,
            (read, cancel) => guard.RunAsync(read.Type, read.Id, () => actors.Entities.ReadItemAsync(read, cancel), cancel),
            http.RequestAborted).ConfigureAwait(false);

        var items = outcomes.Zip(reads, Describe).ToList();
        return TypedResults.Ok(new ReadOutcomesBody(items.Count(item => item.Problem is not null), items));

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
        var guard = new BatchGuard(http, Verb.Write);
        var outcomes = await actors.Entities.Batches.ExecuteAsync(
            CommandsOf(Batch.Take(body.Value.Items), key.Value),
            (command, cancel) => guard.RunAsync(command.Type, command.Id, () => actors.Entities.ExecuteItemAsync(command, cancel), cancel),
            http.RequestAborted).ConfigureAwait(false);

        var items = Array.ConvertAll(outcomes, Describe);
        return TypedResults.Ok(new CommandOutcomesBody(items.Count(item => item.Problem is not null), items));

        CommandOutcomeBody Describe(BatchOutcome<Executed> outcome)
        {
            if (outcome.Error is { } error)
            {
                var problem = guard.Report(error);
                return new(problem.Status, Reply: null, Version: null, Replayed: null, problem);
            }

            var executed = outcome.Value;
            return new(StatusCodes.Status200OK, EntityBody.Read(executed.Body), executed.Version, executed.Replayed, Problem: null);
        }
    }

    private static BatchCommand[] CommandsOf(CommandItemBody[] items, string? batchKey)
    {
        var counts = new Dictionary<(string Type, string Id), int>();
        return Array.ConvertAll(items, item =>
        {
            var position = counts.GetValueOrDefault((item.Type, item.Id));
            counts[(item.Type, item.Id)] = position + 1;
            var requestId = item.IdempotencyKey ?? (batchKey is null ? null : FormattableString.Invariant($"{batchKey}#{position}"));
            var options = new ExecuteOptions
            {
                RequestId = requestId,
                AtMostOnce = requestId is null,
                IfVersion = item.IfVersion,
                IfExists = item.IfExists is true,
                Fence = item.Fence is { } fence ? new Fence(fence.Lock ?? "", fence.Token) : null,
            };
            return new BatchCommand(item.Type, item.Id, item.Command, item.Body.GetRawText(), options);
        });
    }
}
