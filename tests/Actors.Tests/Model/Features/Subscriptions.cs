using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Actors.Feed;
using Actors.Outbound;
using Actors.Records;
using Actors.Subscriptions;
using Actors.Sweeping;
using Actors.Tests.Model.Builds;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>A subscriber that copies each payment to the mirror, and a webhook that selects payments by any of their names.</summary>
internal sealed class Subscriptions : Feature, IWebhookSender
{
    private const string Hook = "hook";

    private readonly ConcurrentQueue<string> _posted = new();
    private readonly HashSet<string> _maybeUncopied = [];
    private volatile bool _hookFails;
    private DateTimeOffset _startedAt;
    private int _mirrorPurges;

    public Task<OutboundReply> SendAsync(
        string subscription, Destination to, IReadOnlyList<FeedEvent> events, CancellationToken cancellationToken)
    {
        if (_hookFails) return Task.FromResult(new OutboundReply(500, ""));
        var data = JsonNode.Parse(events[0].Data)!;
        var isPayment = events[0].Type == Build.First.PaidType || events[0].Type == Build.Second.PaidType;
        if (isPayment) _posted.Enqueue($"{data["token"] ?? data["reference"]}");
        return Task.FromResult(new OutboundReply(200, ""));
    }

    internal override void AddTo(ActorsBuilder actors) => actors.Services.AddSingleton<IWebhookSender>(this);

    internal override async Task StartAsync()
    {
        _startedAt = World.Now;
        await PutHookAsync([Build.First.PaidType]);
        await World.SettleAsync();
    }

    [Step]
    internal async Task EditHook(ModelAccount account, int choice)
    {
        // A jump skips the rounds of the retention, which move the hook past old events. A wider selection would ask for those.
        var retention = World.Host.Services.GetRequiredService<IEventConsumer>();
        await Eventually.HoldsAsync(HasPassedOldEventsAsync);
        await PutHookAsync((choice % 4) switch
        {
            0 => [],
            1 => [World.Build.PaidType],
            _ => ["moved", Build.First.PaidType],
        });

        async Task<bool> HasPassedOldEventsAsync()
        {
            try
            {
                return await retention.NeedsAsync(CancellationToken.None) <= SubscriptionRules.RetentionMax;
            }
            catch (RecordFaultException)
            {
                // An earlier step has lost this commit. The retention would try again in its next round.
                return false;
            }
        }
    }

    [Step]
    internal Task BreakHook(ModelAccount account, int choice)
    {
        _hookFails = choice % 3 > 0;
        return Task.CompletedTask;
    }

    /// <summary>Commands take effect once if the position is set back by up to 31 days.</summary>
    [Step(2)]
    internal Task SeekBack(ModelAccount account, int choice)
    {
        var to = World.Now - _startedAt < TimeSpan.FromDays(20) ? "" : $"{World.Now.AddDays(-6):O}";
        return Client.Subscriptions.ActAsync(NameOf(choice), new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = to });
    }

    [Step]
    internal Task Pause(ModelAccount account, int choice) => ActAsync(NameOf(choice), SubscriptionVerb.Pause);

    [Step]
    internal async Task Retry(ModelAccount account, int choice)
    {
        var subscription = await Client.Subscriptions.DescribeAsync(NameOf(choice));
        if (subscription?.Status == SubscriptionStatus.Active) await ActAsync(subscription.Name, SubscriptionVerb.Retry);
    }

    internal override async Task<bool> RepairAsync()
    {
        _hookFails = false;
        var isUnderWay = false;
        foreach (var subscription in (await Client.Subscriptions.ListAsync(new ListSubscriptions())).Items)
        {
            var isPaused = subscription.Status == SubscriptionStatus.Paused;
            if (isPaused) await ActAsync(subscription.Name, SubscriptionVerb.Resume);
            if (!subscription.Failed.IsEmpty) await ActAsync(subscription.Name, SubscriptionVerb.Retry);
            isUnderWay |= isPaused || !subscription.Failed.IsEmpty;
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var subscription in (await Client.Subscriptions.ListAsync(new ListSubscriptions())).Items)
        {
            var isHealthy = subscription is { Status: SubscriptionStatus.Active, Failed: [] };
            World.Require(isHealthy, "A subscription recovers", $"{subscription} {string.Join(' ', subscription.Failed)}");
        }

        // A timer can fire at any moment, so only the payments from before a wait must have arrived.
        var accounts = await Task.WhenAll(World.Customers.Select(World.TokensAsync));
        await World.SettleAsync();
        var copies = await World.TokensAsync(World.Mirror);
        if (World.Mirror.Purges > _mirrorPurges) _maybeUncopied.UnionWith(accounts.SelectMany(tokens => tokens));
        _mirrorPurges = World.Mirror.Purges;
        foreach (var tokens in accounts)
        {
            // All runs of a schedule have the same token.
            var paid = tokens.Where(token => !token.StartsWith("schedule", StringComparison.Ordinal)).Distinct().ToList();
            var posted = _posted.Distinct().Where(paid.Contains).ToList();
            var detail = $"Paid: {string.Join(' ', paid)}. Posted: {string.Join(' ', posted)}.";
            World.Require(posted.SequenceEqual(paid), "A webhook gets each selected event, in order", detail);

            // A purge of the mirror removes the first copies, and later ones stay in order.
            var expected = paid.Select(Build.CopyOf).Where(copies.Contains).ToList();
            var isInOrder = copies.Distinct().Where(expected.Contains).SequenceEqual(expected);
            World.Require(isInOrder, "A subscriber gets the events of a key in order", $"{detail} Copies: {string.Join(' ', copies)}.");
            foreach (var token in paid) CheckCopies(token, copies, tokens.Count(other => other == token));
        }
    }

    private static string NameOf(int choice) => choice % 3 == 0 ? Hook : Build.Copies;

    private void CheckCopies(string token, IReadOnlyList<string> copies, int payments)
    {
        var count = copies.Count(copy => copy == Build.CopyOf(token));
        World.Require(count > 0 || _maybeUncopied.Contains(token), "A subscriber gets each selected event", $"'{token}' has no copy.");
        World.Require(count <= payments, "A subscriber's command happens once", $"'{token}' has {count} copies.");
    }

    private Task<SubscriptionDescription> ActAsync(string name, SubscriptionVerb verb)
        => Client.Subscriptions.ActAsync(name, new ActOnSubscription { Verb = verb });

    private Task<SubscriptionReply.Done> PutHookAsync(ImmutableArray<string> types)
    {
        var events = new EventSelection("entity/account", types, World.CustomerPrefix);
        var to = new Destination { Webhook = "http://127.0.0.1/hook", Attempts = 1 };
        return Client.Subscriptions.OpenAsync(Hook, new OpenSubscription(events, From: "") { To = to });
    }
}
