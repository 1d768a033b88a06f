using System.Collections.Immutable;
using Actors.Erasure;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Actors.Subscriptions;

/// <summary>Runs <see cref="SubscriptionMachine"/>. It reads and handles no events itself.</summary>
[Reentrant, GrainType(GrainTypes.Subscription)]
internal sealed class SubscriptionGrain(IRecordStore store, TimeProvider time, RecordType<SubscriptionState> type, DestinationCheck destinations)
    : RecordGrain<SubscriptionState>(store, time, type), ISubscriptionGrain, IRereadingGrain
{
    private static readonly TimeSpan ActionRetention = TimeSpan.FromDays(1);

    public async Task<SubscriptionReply> OpenAsync(OpenSubscription command, CancellationToken cancellationToken)
    {
        if (SubscriptionRules.Validate(command) is { } invalid) return new SubscriptionReply.Refused(invalid);
        if (await CheckAsync(command.Events, cancellationToken) is { } silent) return new SubscriptionReply.Refused(silent);
        if (command.To is { } to && await destinations.CheckAsync(to, cancellationToken) is { } useless) return new SubscriptionReply.Refused(useless);
        var start = "";
        if (Cell.Image.State is null)
        {
            var (cursor, refusal) = await ResolveAsync(command.From, cancellationToken);
            if (refusal is not null) return new SubscriptionReply.Refused(refusal);
            start = cursor;
        }

        var marked = command with { To = destinations.MarkSecrets(command.To) };
        var salt = command.To is null ? null : destinations.NewKeySalt();
        var reply = await Cell.ExecuteAsync((image, now) => SubscriptionMachine.Open(image, marked, start, now, Describe, salt));

        // That nothing had to change is known from memory alone.
        if (reply is SubscriptionReply.Done { Created: false }) await Cell.ConfirmAsync();
        return reply is SubscriptionReply.Done done && command.To?.Webhook is not null ? done with { SigningKey = destinations.KeyOf(done.Subscription) } : reply;
    }

    public async Task<SubscriptionReply> SyncAsync(SyncLane command, CancellationToken cancellationToken)
    {
        var reply = await Cell.ExecuteAsync((image, now) => SubscriptionMachine.Sync(image, command, now));

        // Another activation may have changed the configuration.
        if (command.Confirms) await Cell.ConfirmAsync();
        return reply;
    }

    public async Task<SubscriptionReply> ActAsync(ActOnSubscription command, CancellationToken cancellationToken)
    {
        var to = "";
        if (command.Verb == SubscriptionVerb.Seek)
        {
            var (cursor, refusal) = await ResolveAsync(command.To, cancellationToken);
            if (refusal is not null) return new SubscriptionReply.Refused(refusal);
            to = cursor;
        }

        try
        {
            return await Cell.ExecuteAsync((image, now) => SubscriptionMachine.Act(image, command, to, now, Describe), IdentityOf(command));
        }
        catch (RequestIdReusedException)
        {
            var detail = $"The request id '{command.RequestId}' was already used for another action. Use a new id for a new action.";
            return new SubscriptionReply.Refused(new Refusal(ActorsErrorCode.RequestIdReused, detail));
        }
    }

    public Task<bool> DeleteAsync(CancellationToken cancellationToken) => Cell.ExecuteAsync((image, _) => SubscriptionMachine.Delete(image));

    public async Task<SubscriptionDescription?> DescribeAsync(CancellationToken cancellationToken)
    {
        var (current, now) = await Cell.ReadAsync((image, now) => (image.State, now.Utc));
        if (current is not { } state) return null;
        var unread = await new SubscriptionLagReader(GrainFactory).CountAsync(state, cancellationToken);
        return Describe(state) with { Lag = new SubscriptionMeasure(Key.Key, state, unread, now).Lag };
    }

    public Task RereadAsync(ImmutableArray<PurgeTarget> records, CancellationToken cancellationToken)
        => Cell.ExecuteAsync((image, _) => PurgedDeliveries.Reread(image, records));

    public override Task WakeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private SubscriptionDescription Describe(SubscriptionState state) => destinations.Describe(Key.Key, state);

    /// <summary>Returns why a selection can never have events. One that is stored already stays valid.</summary>
    private async Task<Refusal?> CheckAsync(EventSelection events, CancellationToken cancellationToken)
    {
        if (events == Cell.Image.State?.Events) return null;
        return await EventCatalog.ValidateAsync(events, ServiceProvider.GetRequiredService<IRecordStore>(), cancellationToken);
    }

    /// <summary>A repeat is answered with the current state. Receipts of a deleted subscription do not apply to its successor.</summary>
    private RequestIdentity<SubscriptionReply>? IdentityOf(ActOnSubscription command)
    {
        if (command.RequestId is null || Cell.Image.State is not { } state) return null;

        var body = ActorsJson.Write(new { command.To, command.EventId });
        return new RequestIdentity<SubscriptionReply>(
            $"{state.CreatedAt.UtcTicks}/{RequestIdentity.HashOf(command.RequestId, body: null)}",
            RequestIdentity.HashOf($"{command.Verb}", body),
            ActionRetention,
            Write: _ => "{}",
            Read: _ => new SubscriptionReply.Done(Describe(state)));
    }

    /// <summary>Returns the cursor for a start such as null, which is the end of the feed, or why a subscription cannot start there.</summary>
    private async Task<(string Cursor, Refusal? Refusal)> ResolveAsync(string? from, CancellationToken cancellationToken)
    {
        var store = ServiceProvider.GetRequiredService<IRecordStore>();

        // The oldest event of today. A reader that begins at FeedCursor.Start would skip events that are purged before it reads them.
        var cursor = from?.Length == 0
            ? await store.AskAsync(one => one.FeedStartAsync(new FeedStart(DateTimeOffset.UnixEpoch), cancellationToken))
            : await FeedStarts.ResolveAsync(store, from, cancellationToken);
        if (cursor is null) return ("", FeedStarts.Refuse(from));
        var first = await store.AskAsync(one => one.ReadFeedAsync(cursor, new FeedFilter(), limit: 1, cancellationToken));
        return (cursor.ToString(), first.Gone ? new Refusal(ActorsErrorCode.CursorExpired, "Events after this cursor were deleted. Choose a later one.") : null);
    }
}
