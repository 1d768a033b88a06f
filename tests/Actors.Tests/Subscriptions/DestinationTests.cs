using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Subscriptions;

/// <summary>Subscriptions that are created over HTTP, and whose events the silos deliver.</summary>
[Collection(LongestFirst.Mark + nameof(DestinationTests))]
public sealed class DestinationTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private ActorsTestHost Host => node.Host;

    [Fact]
    public async Task A_webhook_gets_signed_events_in_the_order_of_their_key_also_if_it_fails_at_first()
    {
        await using var receiver = await Receiver.StartAsync();
        var seen = new ConcurrentDictionary<string, bool>();
        receiver.Answer = (received, http) => Receiver.StatusAsync(http, seen.TryAdd(received.Headers["webhook-id"], true) ? 500 : 200);
        var created = await PutAsync("signed", new { webhook = new { url = new Uri(receiver.Address, "events") } }, prefix: "signed-");
        for (var i = 1; i <= 3; i++)
        {
            await WriteAsync("signed-a", i);
            await WriteAsync("signed-b", i);
        }

        await Eventually.HoldsAsync(() => receiver.Requests.Count == 12);
        var handled = receiver.Requests.GroupBy(one => one.Headers["webhook-id"]).Select(one => one.Last()).ToList();
        Assert.Equal([1, 2, 3], NumbersOf(handled, "signed-a"));
        Assert.Equal([1, 2, 3], NumbersOf(handled, "signed-b"));

        // Computed as standardwebhooks.com says, and not with the code of the silo.
        var key = Convert.FromBase64String(created.GetProperty("signingKey").GetString()!["whsec_".Length..]);
        Assert.All(receiver.Requests, received =>
        {
            var (id, at) = (received.Headers["webhook-id"], received.Headers["webhook-timestamp"]);
            var signature = Convert.ToBase64String(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{id}.{at}.{received.Body}")));
            Assert.Contains($"v1,{signature}", received.Headers["webhook-signature"].Split(' '));
            Assert.Equal(id, received.Headers["Idempotency-Key"]);
            Assert.StartsWith("application/cloudevents+json", received.Headers["Content-Type"], StringComparison.Ordinal);
        });
        var first = JsonElement.Parse(handled[0].Body);
        Assert.Equal(["1.0", "entity/note", "noted"], new[] { "specversion", "source", "type" }.Select(member => first.GetProperty(member).GetString()));
        Assert.False((await Host.Http.GetFromJsonAsync<JsonElement>("/v1/subscriptions/signed", Cancel)).TryGetProperty("signingKey", out _));
    }

    [Fact]
    [SecondTier]
    public async Task A_webhook_that_is_busy_is_asked_again_when_it_says_and_no_attempt_counts()
    {
        await using var receiver = await Receiver.StartAsync();
        var times = new ConcurrentQueue<long>();
        receiver.Answer = (_, http) =>
        {
            times.Enqueue(Stopwatch.GetTimestamp());
            http.Response.Headers.RetryAfter = "2";
            return Receiver.StatusAsync(http, times.Count <= 2 ? 429 : 200);
        };
        await PutAsync("busy", new { webhook = new { url = receiver.Address } }, prefix: "busy", attempts: 1);
        await WriteAsync("busy", 1);
        await Eventually.HoldsAsync(() => times.Count == 3);
        var all = times.ToArray();
        Assert.All(all.Zip(all.Skip(1)), pair => Assert.True(Stopwatch.GetElapsedTime(pair.First, pair.Second) > TimeSpan.FromSeconds(1.9)));
        await Eventually.HoldsAsync(async () => (await DescribeAsync("busy")).Failed.IsEmpty);
    }

    [Fact]
    public async Task An_event_that_a_webhook_never_accepts_is_a_dead_letter_and_holds_only_its_key()
    {
        await using var inner = await Receiver.StartAsync();
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = async (received, http) =>
        {
            if (received.Body.Contains("refused-a", StringComparison.Ordinal)) http.Response.Redirect(inner.Address.ToString());
            else await http.Response.WriteAsync(new string('x', 10_000_000), http.RequestAborted);
        };
        await PutAsync("refused", new { webhook = new { url = receiver.Address } }, prefix: "refused-", attempts: 1);
        foreach (var key in new[] { "refused-a", "refused-a", "refused-b" }) await WriteAsync(key, 1);
        await Eventually.HoldsAsync(
            async () => (await DescribeAsync("refused")) is { Failed: [{ RetryAt: null, Waiting: 1 }], Lag.Events: 2 });
        var failed = Assert.Single((await DescribeAsync("refused")).Failed);
        Assert.Equal(("refused-a", 1L, "The webhook answered 302."), (failed.Key, failed.Waiting, failed.Error));
        Assert.Empty(inner.Requests);
    }

    [Fact]
    public async Task A_webhook_that_is_gone_pauses_the_subscription_and_no_event_is_lost()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, 410);
        await PutAsync("gone", new { webhook = new { url = receiver.Address } }, prefix: "gone");
        await WriteAsync("gone", 1);
        await Eventually.HoldsAsync(async () => (await DescribeAsync("gone")).Status == SubscriptionStatus.Paused);
        Assert.Contains("410", (await DescribeAsync("gone")).Reason, StringComparison.Ordinal);
        await WriteAsync("gone", 2);

        await using var next = await Receiver.StartAsync();
        await PutAsync("gone", new { webhook = new { url = next.Address } }, prefix: "gone", expected: HttpStatusCode.OK);
        await Host.Client.Subscriptions.ActAsync("gone", new ActOnSubscription { Verb = SubscriptionVerb.Resume }, Cancel);
        await Eventually.HoldsAsync(() => next.Requests.Count == 2);
        Assert.Equal([1, 2], NumbersOf(next.Requests, "gone"));
    }

    [Fact]
    [SecondTier]
    public async Task A_replaced_webhook_cannot_pause_the_subscription()
    {
        await using var replaced = await Receiver.StartAsync();
        await using var next = await Receiver.StartAsync();
        var status = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        replaced.Answer = async (_, http) => http.Response.StatusCode = await status.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await PutAsync("replaced", new { webhook = new { url = replaced.Address } }, prefix: "replaced");
        await WriteAsync("replaced", 1);
        await Eventually.HoldsAsync(() => !replaced.Requests.IsEmpty);
        await PutAsync("replaced", new { webhook = new { url = next.Address } }, prefix: "replaced", expected: HttpStatusCode.OK);
        node.Calls.Clear();
        await Eventually.HoldsAsync(() => node.Calls.Started<ListSubscriptions>().Count() >= 2, "the silo has seen the change");

        status.SetResult(410);

        var subscription = await Eventually.ReadAsync(
            () => DescribeAsync("replaced"), found => found.Status == SubscriptionStatus.Paused || !next.Requests.IsEmpty);
        Assert.Equal(SubscriptionStatus.Active, subscription.Status);
    }

    [Fact]
    [SecondTier]
    public async Task An_event_becomes_a_command_whose_effect_is_there_once()
    {
        await PutAsync("copies", new { command = new { type = "copy", name = "append" } }, prefix: "copied");
        await WriteAsync("copied", 1);
        await Eventually.HoldsAsync(async () => (await CopyAsync("copied")).Count == 1);
        await Host.RestartAsync();
        await WriteAsync("copied", 2);
        await Eventually.HoldsAsync(async () => (await CopyAsync("copied")).Count == 2);

        await Host.Client.Subscriptions.ActAsync("copies", new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = "" }, Cancel);
        await WriteAsync("copied", 3);
        await Eventually.HoldsAsync(async () => (await DescribeAsync("copies")).Lag!.Events == 0);
        Assert.Equal([1, 2, 3], await CopyAsync("copied"));
    }

    [Fact]
    public async Task A_webhook_gets_batches_and_the_events_of_a_failed_one_alone()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, receiver.Requests.Count == 1 ? 500 : 200);
        await PutAsync("batched", new { webhook = new { url = receiver.Address, batch = new { max = 3, withinSeconds = 3600 } } }, prefix: "batched");
        for (var i = 1; i <= 6; i++) await WriteAsync("batched", i);
        await Eventually.HoldsAsync(() => Numbers().Contains("456"));
        Assert.Equal(["123", "1", "2", "3", "456"], Numbers().Distinct());
        Assert.Equal(5, receiver.Requests.DistinctBy(one => one.Headers["Idempotency-Key"]).Count());
        Assert.StartsWith("application/cloudevents-batch+json", receiver.Requests.First().Headers["Content-Type"], StringComparison.Ordinal);

        IEnumerable<string> Numbers()
            => receiver.Requests.Select(one => string.Concat(JsonElement.Parse(one.Body).EnumerateArray().Select(item => item.GetProperty("data").GetProperty("number"))));
    }

    [Fact]
    public async Task An_event_starts_a_saga_once()
    {
        await PutAsync("archive", new { saga = new { definition = "archive-note" } }, prefix: "archived");
        await WriteAsync("archived", 7);
        await Eventually.HoldsAsync(async () => (await CopyAsync("archived")).Count == 1);
        await Host.Client.Subscriptions.ActAsync("archive", new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = "" }, Cancel);
        await WriteAsync("archived-too", 8);
        await Eventually.HoldsAsync(async () => (await CopyAsync("archived-too")).Count == 1);
        await Eventually.HoldsAsync(async () => (await DescribeAsync("archive")).Lag!.Events == 0);
        Assert.Equal([7], await CopyAsync("archived"));
        Assert.Empty((await DescribeAsync("archive")).Failed);
    }

    [Fact]
    [SecondTier]
    public async Task Consumers_pull_the_next_event_of_a_key_when_they_have_acknowledged_the_one_before()
    {
        await PutAsync("pulled", new { pull = new { } }, prefix: "pulled-", timeoutSeconds: 1);
        foreach (var number in new[] { 1, 2 }) await WriteAsync("pulled-a", number);
        await WriteAsync("pulled-b", 7);

        // Nobody asks for events. Their offers expire and are repeated, but they are no failures.
        foreach (var key in new[] { "pulled-a", "pulled-b" })
        {
            await Eventually.HoldsAsync(() => node.Calls.Started<OfferEvent>().Count(offer => offer.Event.Key == key) >= 2);
        }

        var idle = await DescribeAsync("pulled");
        Assert.Equal((3L, 0), (idle.Lag!.Events, idle.Failed.Length));

        // An acknowledgement that is late on a busy machine does not count, and the event comes again.
        var seen = new HashSet<(string? Key, int Number)>();
        var failed = 0;
        await Eventually.StepAsync(() => failed > 0 && seen.Count >= 2, async () =>
        {
            foreach (var one in await PullAsync())
            {
                seen.Add((one.GetProperty("key").GetString(), NumberOf(one)));
                if (NumberOf(one) == 7) failed += await AcknowledgeAsync(new { failed = new[] { one.GetProperty("id") }, error = "no paper" });
            }
        });

        Assert.Equal([("pulled-a", 1), ("pulled-b", 7)], seen.OrderBy(one => one.Key));
        await Eventually.HoldsAsync(async () => (await DescribeAsync("pulled")).Failed.Any(one => one.Error == "no paper"));

        // Both come again: one has failed, and the other was not acknowledged.
        var handled = new List<(string? Key, int Number)>();
        await Eventually.StepAsync(() => handled.Count >= 3, async () =>
        {
            foreach (var one in await PullAsync())
            {
                if (await AcknowledgeAsync(new { handled = new[] { one.GetProperty("id") } }) == 1) handled.Add((one.GetProperty("key").GetString(), NumberOf(one)));
            }
        });

        Assert.Equal([("pulled-a", 1), ("pulled-a", 2), ("pulled-b", 7)], handled.OrderBy(one => one.Key));
        await Eventually.HoldsAsync(async () => (await DescribeAsync("pulled")) is { Lag.Events: 0, Failed: [] });

        async Task<IEnumerable<JsonElement>> PullAsync()
            => (await PostAsync("pulled/pull", new { max = 10 }, HttpStatusCode.OK, wait: 5)).GetProperty("events").EnumerateArray();

        async Task<int> AcknowledgeAsync(object body) => (await PostAsync("pulled/acknowledge", body, HttpStatusCode.OK)).GetProperty("acknowledged").GetInt32();

        static int NumberOf(JsonElement received) => received.GetProperty("data").GetProperty("number").GetInt32();
    }

    [Fact]
    public async Task Only_a_subscription_for_consumers_has_events_to_pull()
    {
        await PostAsync("unknown/pull", new { }, HttpStatusCode.NotFound, wait: 5);
        await PutAsync("commands", new { command = new { type = "copy", name = "append" } }, prefix: "none");
        await PostAsync("commands/pull", new { }, HttpStatusCode.Conflict, wait: 5);
    }

    [Theory]
    [InlineData("""{"webhook":{"url":"https://localhost/"}}""", "address-not-allowed")]
    [InlineData("""{"webhook":{"url":"http://example.com/"}}""", "address-not-allowed")]
    [InlineData("""{"webhook":{"url":"ftp://example.com/"}}""", "invalid-request")]
    [InlineData("""{"webhook":{"url":"https://me:secret@example.com/"}}""", "invalid-request")]
    [InlineData("""{"webhook":{"url":"https://example.com/","batch":{"max":0}}}""", "invalid-request")]
    [InlineData("""{}""", "invalid-request")]
    [InlineData("""{"saga":{"definition":"none"}}""", "unknown-saga-definition")]
    [InlineData("""{"saga":{"definition":"archive-note"},"pull":{}}""", "invalid-request")]
    [InlineData("""{"command":{"type":"none","name":"add"}}""", "unknown-entity-type")]
    [InlineData("""{"command":{"type":"copy","name":"add"}}""", "unknown-command")]
    [InlineData("""{"command":{"type":"copy","name":"append","body":{"count":1}}}""", "invalid-command")]
    [InlineData("""{"command":{"type":"note","name":"write"}}""", "invalid-request")]
    public async Task A_destination_that_can_never_work_is_refused(string to, string code)
    {
        var body = new { events = new { kind = "entity/note" }, to = JsonElement.Parse(to) };
        using var reply = await Host.Http.PutAsJsonAsync("/v1/subscriptions/wrong", body, Cancel);
        Assert.Equal(code, (await reply.Content.ReadFromJsonAsync<JsonElement>(Cancel)).GetProperty("code").GetString());
    }

    [Fact]
    public async Task A_subscription_is_replaced_only_in_the_expected_version_and_stays_deleted()
    {
        var to = new { command = new { type = "counter", name = "add", id = "kept", body = new { amount = 1 } } };
        await PutAsync("kept", to, prefix: "kept");
        Assert.Equal(1, (await PutAsync("kept", to, prefix: "kept", expected: HttpStatusCode.OK)).GetProperty("version").GetInt32());
        await WriteAsync("kept", 1);
        await Eventually.HoldsAsync(async () => await Host.Client.Entities.DescribeAsync("counter", "kept", Cancel) is not null);
        using var request = new HttpRequestMessage(HttpMethod.Put, "/v1/subscriptions/kept")
        {
            Content = JsonContent.Create(new { events = new { kind = "entity/note", prefix = "other" }, to }),
            Headers = { { "If-Match", "\"77\"" } },
        };
        using var refused = await Host.Http.SendAsync(request, Cancel);
        Assert.Equal(HttpStatusCode.PreconditionFailed, refused.StatusCode);

        await Host.Client.Subscriptions.DeleteAsync("kept", Cancel);
        await Eventually.ReadAsync(
            () => Host.Client.Leaders.Partitions.DescribeAsync(SubscriptionRules.GroupPrefix + "kept", Cancel),
            group => group.Members.IsEmpty,
            "no lane is left that could create the subscription again");
        Assert.Null(await Host.Client.Subscriptions.DescribeAsync("kept", Cancel));
    }

    private static IEnumerable<int> NumbersOf(IEnumerable<Received> requests, string key) => requests.Select(received => JsonElement.Parse(received.Body))
        .Where(received => received.GetProperty("subject").GetString() == key)
        .Select(received => received.GetProperty("data").GetProperty("number").GetInt32());

    private async Task<JsonElement> PutAsync(string name, object to, string prefix, int attempts = 10, double timeoutSeconds = 60, HttpStatusCode expected = HttpStatusCode.Created)
    {
        var body = new { events = new { kind = "entity/note", prefix }, to, attempts, timeoutSeconds };
        using var reply = await Host.Http.PutAsJsonAsync($"/v1/subscriptions/{name}", body, Cancel);
        Assert.Equal(expected, reply.StatusCode);
        return await reply.Content.ReadFromJsonAsync<JsonElement>(Cancel);
    }

    private async Task<JsonElement> PostAsync(string path, object body, HttpStatusCode expected, int wait = 0)
    {
        using var reply = await Host.Http.RequestAsync(HttpMethod.Post, $"/v1/subscriptions/{path}", body, ("Prefer", $"wait={wait}"));
        Assert.Equal(expected, reply.StatusCode);
        return await reply.Content.ReadFromJsonAsync<JsonElement>(Cancel);
    }

    private Task<NoteState> WriteAsync(string key, int number)
        => Host.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(number), cancellationToken: Cancel);

    private async Task<SubscriptionDescription> DescribeAsync(string name)
        => await Host.Client.Subscriptions.DescribeAsync(name, Cancel) ?? throw new InvalidOperationException($"The subscription '{name}' does not exist.");

    private async Task<IReadOnlyList<int>> CopyAsync(string key) => (await Host.Client.Entities.Get<Copy>(key).DescribeAsync(Cancel))?.State.Numbers ?? [];
}

/// <summary>Copies the number of a note.</summary>
[Saga("archive-note")]
public sealed class ArchiveNote : SagaDefinition<Noted>
{
    protected override void Build(SagaBuilder<Noted> saga) => saga.Pivot("copy", step => step.Do<Copy>(x => x.Id, x => new Append(x.Input.Number)));
}
