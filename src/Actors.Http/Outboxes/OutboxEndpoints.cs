using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Outboxes;

/// <summary>The failed messages of applications' outboxes over HTTP.</summary>
internal static class OutboxEndpoints
{
    internal static void MapOutboxes(this IEndpointRouteBuilder v1)
    {
        var outboxes = v1.MapGroup("/outboxes").WithTags("Outboxes");
        outboxes.MapGet("", ListAsync).WithName("ListOutboxes")
            .WithSummary("Lists the outboxes of applications that have failed messages, each with its 100 oldest ones.");
        outboxes.MapPost("/{name}/messages/{id}/actions/{verb}", ActAsync).WithName("ActOnOutboxMessage")
            .WithSummary("Tries a failed message again now ('retry'), or deletes it ('drop').")
            .ProducesProblems(ActorsErrorCode.NotFound);
    }

    private static async Task<Ok<OutboxListBody>> ListAsync(HttpContext http, ActorsClient actors)
    {
        var outboxes = await actors.Outboxes.ListAsync(http.RequestAborted).ConfigureAwait(false);
        var caller = Caller.Of(http);
        var seesAll = Caller.Can(http, Verb.See);
        var seen = outboxes.Where(outbox => seesAll || caller.Can(new Need(Need.Outboxes, Verb.See, outbox.Name, IsPrefix: false)));
        return TypedResults.Ok(new OutboxListBody([.. seen.Select(outbox => Of(outbox, caller))]));
    }

    private static async Task<NoContent> ActAsync(
        ActorsClient actors, string name, string id, string verb, OptionalBody<OutboxActionBody> body, CancellationToken cancellationToken)
    {
        var known = WireWords.Read<OutboxVerb>(verb) ?? throw new RefusedException(
            new Refusal(ActorsErrorCode.NotFound, $"Unknown outbox action '{verb}'. Use {WireWords.Of(typeof(OutboxVerb))}."));
        if (!Guid.TryParse(id, out var messageId))
        {
            throw RequestHeaders.Refuse($"'{id}' is not the id of a message. Use an id that 'actors outbox list' shows.");
        }

        var action = new ActOnOutbox(name, messageId, known, CalledBy.Current.Name, body.Value?.Reason);
        await actors.Outboxes.ActAsync(action, cancellationToken).ConfigureAwait(false);
        return TypedResults.NoContent();
    }

    private static OutboxBody Of(OutboxDescription outbox, Caller caller)
    {
        // The text of an error can quote contents, which the right to see the cluster does not include.
        var canRead = caller.Can(new Need(Need.Outboxes, Verb.Read, outbox.Name, IsPrefix: false));
        var messages = outbox.Failures.Oldest.Select(message => Of(canRead ? message : WithoutContents(message)));
        var unreadable = outbox.Failures.Unreadable.Length > 0 ? outbox.Failures.Unreadable : null;
        return new OutboxBody(outbox.Name, outbox.IsAnswering, outbox.ReportedAt, outbox.Failures.Count, [.. messages], unreadable);
    }

    private static OutboxMessageBody Of(FailedMessage message)
        => new(message.Id, message.Target, message.Name, message.Attempts, message.Code, message.Detail, message.Tenant, message.Context);

    private static FailedMessage WithoutContents(FailedMessage message) => message with { Detail = null, Context = null };

    /// <summary>The outboxes that need attention.</summary>
    /// <param name="Items">All of them, by name.</param>
    internal sealed record OutboxListBody(IReadOnlyList<OutboxBody> Items);

    /// <summary>An outbox in an application's own database.</summary>
    /// <param name="Name">The names of the application and its context, such as 'Orders.OrdersDb'.</param>
    /// <param name="Answering">False if no process of the application answers or can read the database. 'messages' is then empty.</param>
    /// <param name="ReportedAt">When a process last reported failed messages.</param>
    /// <param name="Failed">The number of failed messages. Without an answer, the last known number.</param>
    /// <param name="Messages">The 100 oldest of them.</param>
    /// <param name="Unreadable">The databases of tenants that cannot be read. Their failed messages are not listed.</param>
    internal sealed record OutboxBody(
        string Name,
        bool Answering,
        DateTimeOffset ReportedAt,
        long Failed,
        IReadOnlyList<OutboxMessageBody> Messages,
        IReadOnlyList<string>? Unreadable = null);

    /// <summary>A message whose last attempt has failed.</summary>
    /// <param name="Id">Identifies it.</param>
    /// <param name="Target">The saga or entity, such as 'saga/place-order/o-1'.</param>
    /// <param name="Name">The command or signal. Empty for the start of a saga, and 'cancel' for its cancellation.</param>
    /// <param name="Attempts">How many attempts have failed.</param>
    /// <param name="Code">An error code, or the code with which the target has refused it.</param>
    /// <param name="Detail">What went wrong in the last attempt. Only with the right to read the outbox.</param>
    /// <param name="Tenant">The tenant whose own database has it.</param>
    /// <param name="Context">The context of its sender. Only with the right to read the outbox.</param>
    internal sealed record OutboxMessageBody(
        Guid Id,
        string Target,
        string Name,
        int Attempts,
        string Code,
        string? Detail,
        string? Tenant = null,
        IReadOnlyDictionary<string, string>? Context = null);

    /// <summary>What an action on a message needs.</summary>
    /// <param name="Reason">Why, for the application's log.</param>
    internal sealed record OutboxActionBody(string? Reason = null);
}
