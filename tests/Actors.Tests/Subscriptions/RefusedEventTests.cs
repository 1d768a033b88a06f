using System.Diagnostics.Metrics;
using System.Net.Http.Json;
using System.Text.Json;
using Actors.Feed;
using Actors.Subscriptions;
using Actors.Tests.Support;

namespace Actors.Tests.Subscriptions;

/// <summary>An event that its saga cannot use holds back nothing, but leaves a trace.</summary>
[Collection(LongestFirst.Mark + nameof(RefusedEventTests))]
public sealed class RefusedEventTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task Each_further_event_is_reported_even_with_equal_data_and_holds_back_nothing()
    {
        await SubscribeAsync("twice");
        var counted = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "actors.subscription.refused") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) =>
        {
            if (tags is [{ Value: "twice" }]) Interlocked.Add(ref counted, value);
        });
        listener.Start();

        await WriteAsync("twice", 1, 1, 2);

        var subscription = await DeliveredAsync("twice");
        Assert.Contains("refused: 2.", subscription.Warning, StringComparison.Ordinal);
        Assert.Empty(subscription.Failed);
        await Eventually.HoldsAsync(async () =>
        {
            var overview = await node.Host.Http.GetFromJsonAsync<JsonElement>("/v1/overview", Cancel);
            return overview.GetProperty("subscriptionsWithRefusedEvents").EnumerateArray().Any(name => name.GetString() == "twice");
        });
        var refusals = await RefusalsAsync("twice");
        Assert.Equal((2, 2L), (refusals.Count, Interlocked.Read(ref counted)));
        Assert.All(refusals, refusal => Assert.Equal("twice", refusal.GetProperty("key").GetString()));
        Assert.Contains("another event", $"{refusals[0].GetProperty("error")}", StringComparison.Ordinal);
        Assert.Contains("another payload", $"{refusals[1].GetProperty("error")}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_signal_after_the_end_is_reported_until_an_operator_skips_the_last_one()
    {
        await SubscribeAsync("ended");
        using var cancelled = await node.Host.Http.PostAsJsonAsync("/v1/sagas/payment/ended/actions/cancel", new { }, Cancel);
        cancelled.EnsureSuccessStatusCode();
        await WriteAsync("ended", 1, 2);
        Assert.NotNull((await DeliveredAsync("ended")).Warning);
        var refusals = await RefusalsAsync("ended");

        await Assert.ThrowsAnyAsync<ActorsException>(() => SkipAsync("ended", refusals[0]));
        await SkipAsync("ended", refusals[1]);

        Assert.Null((await node.DescribeAsync("ended")).Warning);
    }

    [Fact]
    public async Task A_start_whose_saga_a_caller_has_started_is_reported()
    {
        await node.SubscribeAsync("taken", new { saga = new { definition = "archive-note" } });
        await Client.Sagas.StartAsync<ArchiveNote>("taken", new Noted(1), cancellationToken: Cancel);

        await node.WriteAsync("taken", "taken-by-none");

        Assert.Contains("refused: 1.", (await DeliveredAsync("taken")).Warning, StringComparison.Ordinal);
        Assert.Equal("taken", Assert.Single(await RefusalsAsync("taken")).GetProperty("key").GetString());
    }

    [Fact]
    [SecondTier]
    public async Task Members_of_an_event_that_its_destination_does_not_declare_are_ignored()
    {
        var members = new { };
        var steps = new[] { new { name = "edited", signal = members, timeoutSeconds = 86_400 } };
        using var defined = await node.Host.Http.PutAsJsonAsync(
            "/v1/saga-definitions/draft/versions/1", new { input = members, steps }, Cancel);
        defined.EnsureSuccessStatusCode();
        await Client.Sagas.StartAsync("draft", "wide-signal", "{}", cancellationToken: Cancel);
        var destinations = new Dictionary<string, object>
        {
            ["wide-signal"] = new { saga = new { definition = "draft", signal = "edited" } },
            ["wide-start"] = new { saga = new { definition = "draft" } },
            ["wide-command"] = new { command = new { type = "document", id = "target", name = "delete" } },
        };

        foreach (var (name, to) in destinations)
        {
            await node.PutAsync(name, new { events = new { kind = "entity/document", types = new[] { "put" }, prefix = name }, to });

            // The event has the member "existed".
            await Client.Entities.ExecuteAsync("document", name, "put", """{"value":{"pages":3}}""", cancellationToken: Cancel);
        }

        foreach (var name in destinations.Keys)
        {
            var subscription = await node.UntilAsync(name, found => found.Lag!.Events == 0 || !found.Failed.IsEmpty);
            Assert.Empty(subscription.Failed);
            Assert.Null(subscription.Warning);
        }

        // This event differs from the first only in "existed".
        await Client.Entities.ExecuteAsync("document", "wide-signal", "put", """{"value":{"pages":3}}""", cancellationToken: Cancel);
        Assert.Contains("refused: 1.", (await DeliveredAsync("wide-signal")).Warning, StringComparison.Ordinal);
    }

    /// <summary>Starts a saga that waits for the note with its id, and subscribes it.</summary>
    private async Task SubscribeAsync(string name)
    {
        var steps = new[] { new { name = "paid", signal = new { number = "integer" }, timeoutSeconds = 86_400 } };
        using var defined = await node.Host.Http.PutAsJsonAsync(
            "/v1/saga-definitions/payment/versions/1", new { input = new { }, steps }, Cancel);
        defined.EnsureSuccessStatusCode();
        await Client.Sagas.StartAsync("payment", name, "{}", cancellationToken: Cancel);
        await node.SubscribeAsync(name, new { saga = new { definition = "payment", signal = "paid" } });
    }

    private async Task WriteAsync(string key, params int[] numbers)
    {
        foreach (var number in numbers) await Client.Entities.Get<Note>(key).ExecuteAsync(new Write(number), cancellationToken: Cancel);
    }

    private Task<SubscriptionDescription> DeliveredAsync(string name) => node.UntilAsync(name, current => current.Lag!.Events == 0);

    private Task<SubscriptionDescription> SkipAsync(string name, JsonElement refusal) => Client.Subscriptions.ActAsync(
        name, new ActOnSubscription { Verb = SubscriptionVerb.Skip, EventId = refusal.GetProperty("id").GetGuid() }, Cancel);

    private async Task<List<JsonElement>> RefusalsAsync(string name)
    {
        var page = await Client.Events.ReadAsync(new ReadFeed { After = "", Prefix = name, Limit = 1000 }, Cancel);
        return [.. page.Events.Where(read => read.Type == "event-refused").Select(read => JsonElement.Parse(read.Data))];
    }
}
