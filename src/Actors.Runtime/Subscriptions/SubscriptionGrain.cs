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
internal sealed class SubscriptionGrain(DestinationCheck destinations, SelectionCheck selections, SubscriptionStarts starts)
    : RecordGrain<SubscriptionState>(SubscriptionState.Type),
    ISubscriptionGrain, IRereadingGrain, IPassingGrain, IVersionedGrain, IRefusalGrain, ILoopGrain
{
    private static readonly TimeSpan ActionRetention = TimeSpan.FromDays(1);

    protected override bool DeletesUnreadable => true;

    public async Task<SubscriptionReply> OpenAsync(OpenSubscription command, CancellationToken cancellationToken)
    {
        if (SubscriptionRules.Validate(command) is { } invalid) return new SubscriptionReply.Refused(invalid);
        if (await CheckAsync(command.Events, cancellationToken) is { } silent) return new SubscriptionReply.Refused(silent);
        if (command.To is { } to && await destinations.CheckAsync(to, cancellationToken) is { } useless) return new SubscriptionReply.Refused(useless);
        var start = Cell.Image.State is null ? await starts.ResolveAsync(command, Cell.Now.Utc, cancellationToken) : new("");
        if (start.Refusal is { } refusal) return new SubscriptionReply.Refused(refusal);

        var selected = new SubscriptionConfiguration { Events = command.Events, Filters = command.Filters };
        var warning = await selections.FindWarningAsync(selected, cancellationToken);

        // A subscriber in a program must be deployed before the events that it selects, and its compiler has checked their names.
        var isNewSelection = command.Events != Cell.Image.State?.Events;
        if (warning is not null && command.To is not null && isNewSelection) return new SubscriptionReply.Refused(SelectionCheck.Refuse(warning));

        var marked = command with { To = destinations.MarkSecrets(command.To) };
        var salt = command.To is null ? null : Guid.NewGuid().ToString("N");
        var hostStart = command.LateSince is { } since ? await starts.FindCursorAsync(since, cancellationToken) : null;
        var reply = await Cell.ExecuteAsync((image, now) => hostStart is not null && image.State is { To: null }
            ? LateRegistration.Open(image, marked, hostStart, Describe)
            : SubscriptionMachine.Open(image, marked, start.Cursor, now, Describe, salt, start.GapUntil));

        // That nothing had to change is known from memory alone.
        if (reply is SubscriptionReply.Done { Created: false }) await Cell.ConfirmAsync();
        if (reply is not SubscriptionReply.Done done) return reply;
        return done with
        {
            Subscription = done.Subscription with { Warning = SubscriptionDescriptions.JoinWarnings(warning, done.Subscription.Warning) },
            SigningKey = command.To?.Webhook is null ? null : destinations.KeyOf(done.Subscription),
        };
    }

    public async Task<SubscriptionReply> SyncAsync(SyncLane command, CancellationToken cancellationToken)
    {
        SubscriptionReply reply;
        try
        {
            reply = await Cell.ExecuteAsync((image, now) => SubscriptionMachine.Sync(image, command, now));
        }
        catch (RecordFaultException fault) when (fault.IsRefused)
        {
            // The lane would repeat its report, and save no progress of any key.
            var brief = command with { Failed = [.. command.Failed.Select(WithoutText)] };
            reply = await Cell.ExecuteAsync((image, now) => SubscriptionMachine.Sync(image, brief, now));
        }

        // Another activation may have changed the configuration.
        if (command.Confirms) await Cell.ConfirmAsync();
        return reply;
    }

    public async Task<SubscriptionReply> ActAsync(ActOnSubscription command, CancellationToken cancellationToken)
    {
        var isSeek = command.Verb == SubscriptionVerb.Seek;
        var events = Cell.Image.State?.Events;
        var (to, gap, refusal) = isSeek ? await starts.ResolveSeekAsync(command.To, events, Cell.Now.Utc, cancellationToken) : new("");
        if (refusal is not null) return new SubscriptionReply.Refused(refusal);

        try
        {
            return await Cell.ExecuteAsync(
                (image, now) => SubscriptionMachine.Act(image, command, to, now, Describe, gap), IdentityOf(command));
        }
        catch (RequestIdReusedException)
        {
            var detail = $"The request id '{command.RequestId}' was already used for another action. Use a new id for a new action.";
            return new SubscriptionReply.Refused(new Refusal(ActorsErrorCode.RequestIdReused, detail));
        }
    }

    public Task<bool> DeleteAsync(CancellationToken cancellationToken)
        => DeleteAnyAsync(() => Cell.ExecuteAsync((image, _) => SubscriptionMachine.Delete(image)));

    public async Task<SubscriptionDescription?> DescribeAsync(CancellationToken cancellationToken)
    {
        var (current, now) = await Cell.ReadAsync((image, now) => (image.State, now.Utc));
        if (current is not { } state) return null;
        var unread = await new SubscriptionLagReader(GrainFactory).CountAsync(state, cancellationToken);
        var described = Describe(state);
        var warning = await selections.FindWarningAsync(state.Configuration, cancellationToken);
        warning = SubscriptionDescriptions.JoinWarnings(warning, SubscriberLoops.FindWarning(state, now));
        return described with
        {
            Lag = new SubscriptionMeasure(Key.Key, state, unread, now).Lag,
            Warning = SubscriptionDescriptions.JoinWarnings(warning, described.Warning),
            EventsKeptSince = await KeptEvents.SinceAsync(ServiceProvider.GetRequiredService<StoreEvents>(), now, cancellationToken),
        };
    }

    public Task<bool> DeleteIfAsync(long version, CancellationToken cancellationToken) => Cell.DeleteIfAsync(
        state => state.Revision == version, SubscriptionMachine.Delete);

    public Task RereadAsync(ImmutableArray<PurgeTarget> records, CancellationToken cancellationToken)
        => Cell.ExecuteAsync((image, _) => PurgedDeliveries.Reread(image, records));

    public Task<bool> PassAsync(long revision, ImmutableArray<CursorMove> moves, CancellationToken cancellationToken)
        => Cell.ExecuteAsync((image, _) => UnselectedEvents.Pass(image, revision, moves));

    public Task<bool> RecordRefusalAsync(RefusedEvent refused, CancellationToken cancellationToken)
        => Cell.ExecuteAsync((image, now) => RefusedEvents.Record(image, refused, now));

    public Task<bool> RecordLoopAsync(CancellationToken cancellationToken) => Cell.ExecuteAsync(SubscriberLoops.Record);

    public override Task WakeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static FailedEvent WithoutText(FailedEvent backlog)
        => backlog.HasFailed ? backlog with { Error = RecordFaults.TextNotStored } : backlog;

    private SubscriptionDescription Describe(SubscriptionState state) => destinations.Describe(Key.Key, state);

    /// <summary>Returns why a selection can never have events. One that is stored already stays valid.</summary>
    private async Task<Refusal?> CheckAsync(EventSelection events, CancellationToken cancellationToken)
    {
        if (events == Cell.Image.State?.Events) return null;
        return await EventCatalog.ValidateAsync(events, ServiceProvider.GetRequiredService<StoreListings>(), cancellationToken);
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
            Write: reply => StateJson.Write(new ActionReceipt((reply as SubscriptionReply.Done)?.Retried)),
            Read: receipt => new SubscriptionReply.Done(Describe(state))
            {
                Retried = StateJson.Read<ActionReceipt>(receipt.Reply).Retried,
            });
    }

    private sealed record ActionReceipt(int? Retried = null);
}
