using Actors.Records;
using Actors.Requests;
using Actors.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using static Actors.ActorsErrorCode;
using static Actors.Subscriptions.SubscriptionBodies;

namespace Actors.Subscriptions;

/// <summary>Subscriptions over HTTP.</summary>
internal static class SubscriptionEndpoints
{
    internal static void MapSubscriptions(this IEndpointRouteBuilder v1)
    {
        var subscriptions = v1.MapGroup("/subscriptions").WithTags("Subscriptions").AddEndpointFilter(HideDetails);
        subscriptions.MapGet("", ListAsync).WithName("ListSubscriptions").WithSummary("Lists subscriptions by name.").ProducesProblems(InvalidCursor);
        subscriptions.MapGet("/{name}", DescribeAsync).WithName("DescribeSubscription")
            .WithSummary("Returns a subscription: how far it is behind, and the events that it could not handle.").ProducesProblems(ActorsErrorCode.NotFound);
        subscriptions.MapPut("/{name}", PutAsync).WithName("PutSubscription")
            .WithSummary("Creates or replaces a subscription whose events go to a webhook, become commands, or are pulled by consumers.")
            .Produces<SubscriptionBody>(StatusCodes.Status201Created)
            .ProducesProblems(
                AddressNotAllowed, SigningKeyMissing, UnknownEntityType, UnknownSagaDefinition, UnknownCommand, InvalidCommand, SubscriptionConflict, PreconditionFailed, InvalidCursor, CursorExpired);
        subscriptions.MapPost("/{name}/actions/{verb}", ActAsync).WithName("ActOnSubscription")
            .WithSummary("Pauses or resumes a subscription, moves it ('seek'), or decides about failed events ('retry', 'skip').")
            .Produces<SubscriptionBody>(StatusCodes.Status202Accepted)
            .ProducesProblems(
                ActorsErrorCode.NotFound, SubscriptionStopped, SubscriptionConflict, RequestIdReused, PreconditionFailed, InvalidCursor,
                CursorExpired);
        subscriptions.MapPost("/{name}/pull", PullAsync).WithName("PullEvents")
            .WithSummary("Returns events to handle and acknowledge. 'Prefer: wait=N' waits for the first one.")
            .ProducesProblems(ActorsErrorCode.NotFound, SubscriptionConflict);
        subscriptions.MapPost("/{name}/acknowledge", AcknowledgeAsync).WithName("AcknowledgeEvents")
            .WithSummary("Says which of the pulled events were handled, and which have failed.");
        subscriptions.MapDelete("/{name}", DeleteAsync).WithName("DeleteSubscription")
            .WithSummary("Forgets a subscription and its position. If its subscribers still run, they create it again.")
            .ProducesProblems(PreconditionFailed);
    }

    /// <summary>Many webhooks accept any caller who knows their path, and the body of a command can have secrets. Others see only where the events go.</summary>
    private static async ValueTask<object?> HideDetails(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var reply = await next(context).ConfigureAwait(false);
        var caller = Caller.Of(context.HttpContext);
        return reply switch
        {
            Versioned<SubscriptionBody> found => found.With(Hide),
            Ok<ListBody<SubscriptionBody>> { Value: { } list } => TypedResults.Ok(list with { Items = [.. list.Items.Select(Hide)] }),
            _ => reply,
        };

        SubscriptionBody Hide(SubscriptionBody body) => caller.Can(NeedOf(Verb.Read, body.Name)) ? body : HideDestination(body) with
        {
            Failed = [.. body.Failed.Select(failed => failed with { Error = FailedEvent.Summarize(failed.Error) })],
        };

        static SubscriptionBody HideDestination(SubscriptionBody body) => body.To is not { } to ? body : body with
        {
            To = to with
            {
                Webhook = to.Webhook is { } webhook && new Uri(webhook.Url) is var address ? webhook with { Url = $"{address.Scheme}://{address.Authority}" } : null,
                Command = to.Command is { } command ? command with { Body = null } : null,
            },
        };
    }

    private static Need NeedOf(Verb verb, string name) => new(Need.Subscriptions, verb, name, IsPrefix: false);

    /// <summary>A cursor has the name of its page's last item. So the list only stops at an item that the caller may see.</summary>
    private static async Task<Ok<ListBody<SubscriptionBody>>> ListAsync(HttpContext http, ActorsClient actors, string? prefix, Page page)
    {
        var caller = Caller.Of(http);
        var cursor = page.Cursor;
        List<SubscriptionBody> shown = [];
        while (true)
        {
            var request = new ListSubscriptions { Prefix = prefix ?? "", Limit = page.Limit - shown.Count, Cursor = cursor };
            var found = await actors.Subscriptions.ListAsync(request, http.RequestAborted).ConfigureAwait(false);
            var visible = found.Items.RemoveAll(subscription => !caller.Can(NeedOf(Verb.See, subscription.Name)));
            shown.AddRange(visible.Select(subscription => Of(subscription)));
            cursor = found.NextCursor;
            var hasHiddenNone = !visible.IsEmpty && visible.Length == found.Items.Length;
            if (cursor is null || hasHiddenNone) return TypedResults.Ok(new ListBody<SubscriptionBody>([.. shown], cursor));
        }
    }

    private static async Task<Versioned<SubscriptionBody>> DescribeAsync(HttpContext http, ActorsClient actors, string name)
    {
        var subscription = await ReadAsync(actors, name, http.RequestAborted).ConfigureAwait(false);
        var readable = subscription.Failed.Where(failed => Caller.Of(http).Can(Need.OfEvent(failed.Kind, failed.Key)));
        var data = await FailedEventData.ReadAsync(actors, readable, http.RequestAborted).ConfigureAwait(false);
        return Answer(subscription).With(body => body with
        {
            Failed = [.. body.Failed.Select(failed => failed with { Data = data.GetValueOrDefault(failed.Id) })],
        });
    }

    private static async Task<Versioned<SubscriptionBody>> PutAsync(
        HttpContext http, ActorsClient actors, string name, IfMatch match, Body<PutSubscriptionBody> body)
    {
        var reply = await match
            .PutAsync(VersionAsync, version => actors.Subscriptions.OpenAsync(name, body.Value.ToCommand(version), http.RequestAborted))
            .ConfigureAwait(false);
        if (reply.Created) http.Response.Headers.Location = JsonReplies.PathOf(http.Request);
        return new Versioned<SubscriptionBody>(
            Of(reply.Subscription, reply.SigningKey), reply.Subscription.Version, status: reply.Created ? StatusCodes.Status201Created : StatusCodes.Status200OK);

        async Task<long?> VersionAsync() => (await actors.Subscriptions.DescribeAsync(name, http.RequestAborted).ConfigureAwait(false))?.Version;
    }

    private static async Task<Versioned<SubscriptionBody>> ActAsync(
        ActorsClient actors,
        string name,
        string verb,
        IdempotencyKey key,
        IfMatch match,
        OptionalBody<SubscriptionActionBody> body,
        CancellationToken cancellationToken)
    {
        if (WireWords.Read<SubscriptionVerb>(verb) is not { } known)
        {
            throw new RefusedException(new Refusal(
                ActorsErrorCode.NotFound, $"Unknown subscription action '{verb}'. Use {WireWords.Of(typeof(SubscriptionVerb))}."));
        }

        var command = new ActOnSubscription
        {
            Verb = known,
            Reason = body.Value?.Reason,
            To = body.Value?.To,
            EventId = body.Value?.Event,
            RequestId = key.Value,
            IfVersion = match.Tags is null ? null : await match.Tags.ForWriteAsync(VersionAsync).ConfigureAwait(false),
        };
        var done = await actors.Subscriptions.ExecuteAsync(name, command, cancellationToken).ConfigureAwait(false);
        return Answer(done.Subscription, StatusCodes.Status202Accepted).With(answer => answer with { Retried = done.Retried });

        async Task<long?> VersionAsync() => (await ReadAsync(actors, name, cancellationToken).ConfigureAwait(false)).Version;
    }

    private static async Task<Ok<PulledBody>> PullAsync(
        ActorsClient actors, string name, Wait wait, OptionalBody<PullEventsBody> body, CancellationToken cancellationToken)
    {
        var max = body.Value?.Max ?? 1;
        if (max is < 1 or > 1000) throw RequestHeaders.Refuse($"'max' is {max}. Use 1 to 1000.");
        var events = await actors.Subscriptions.PullAsync(name, max, wait.Time, cancellationToken).ConfigureAwait(false);
        return TypedResults.Ok(new PulledBody([.. events.Select(Feed.FeedEndpoints.EventBody.Of)]));
    }

    private static async Task<Ok<AcknowledgedBody>> AcknowledgeAsync(ActorsClient actors, string name, Body<AcknowledgeBody> body, CancellationToken cancellationToken)
    {
        var command = new AcknowledgeEvents([.. body.Value.Handled ?? []], [.. body.Value.Failed ?? []], body.Value.Error);
        return TypedResults.Ok(new AcknowledgedBody(await actors.Subscriptions.AcknowledgeAsync(name, command, cancellationToken).ConfigureAwait(false)));
    }

    private static async Task<NoContent> DeleteAsync(ActorsClient actors, string name, IfMatch match, CancellationToken cancellationToken)
    {
        if (match.Tags is null)
        {
            await actors.Subscriptions.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            var current = await actors.Subscriptions.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
            await match.DeleteAsync(actors.Entities.Calls, GrainTypes.Subscription, name, current?.Version, cancellationToken)
                .ConfigureAwait(false);
        }

        return TypedResults.NoContent();
    }

    private static async Task<SubscriptionDescription> ReadAsync(ActorsClient actors, string name, CancellationToken cancellationToken)
        => await actors.Subscriptions.DescribeAsync(name, cancellationToken).ConfigureAwait(false)
            ?? throw new RefusedException(new Refusal(
                ActorsErrorCode.NotFound, $"There is no subscription '{name}'. Create it with PUT, or start its subscriber."));

    private static Versioned<SubscriptionBody> Answer(SubscriptionDescription subscription, int status = StatusCodes.Status200OK)
        => new(Of(subscription), subscription.Version, status: status);
}
