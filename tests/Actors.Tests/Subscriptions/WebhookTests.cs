using System.Text.Json;
using Actors.Subscriptions;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using Actors.Tests.Telemetry;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Subscriptions.DeliveryNode;

namespace Actors.Tests.Subscriptions;

[Collection(LongestFirst.Mark + nameof(WebhookTests))]
public sealed class WebhookTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    [Fact]
    public async Task A_request_to_wait_holds_only_its_subscription_and_a_retry_ends_it()
    {
        await using var gateway = await Receiver.StartAsync();
        gateway.Answer = (_, http) =>
        {
            http.Response.Headers.RetryAfter = "3600";
            return Receiver.StatusAsync(http, gateway.Requests.Count == 1 ? 429 : 200);
        };
        await node.SubscribeAsync("tenant-a", Webhook(gateway));
        await node.SubscribeAsync("tenant-b", Webhook(gateway));
        await node.WriteAsync("tenant-a1");
        await node.UntilAsync("tenant-a", found => !found.Failed.IsEmpty);

        await node.WriteAsync("tenant-a2", "tenant-b1");
        await node.UntilAsync("tenant-b", found => found is { Failed: [], Lag.Events: 0 });
        Assert.Equal(["tenant-a1", "tenant-b1"], gateway.Requests.Select(KeyOf));

        await node.ActAsync("tenant-a", SubscriptionVerb.Retry);
        await ReceivedAsync(gateway, ["tenant-a2"]);
    }

    [Fact]
    [SecondTier]
    public async Task A_batch_that_is_asked_to_wait_is_visible_waits_an_hour_at_most_and_stays_a_batch()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) =>
        {
            http.Response.Headers.RetryAfter = "86400";
            return Receiver.StatusAsync(http, receiver.Requests.Count == 1 ? 429 : 200);
        };
        await node.WriteAsync(KeysOfOneLane("throttled", 10));
        var to = new { webhook = new { url = receiver.Address, batch = new { max = 10, withinSeconds = 0 } } };
        await node.PutAsync("throttled", new { events = Notes("throttled"), to, from = "" });

        var waiting = await node.UntilAsync("throttled", found => !found.Failed.IsEmpty);
        await node.ActAsync("throttled", SubscriptionVerb.Retry);

        await node.UntilAsync("throttled", found => found.Lag!.Events == 0);
        Assert.Equal(1, (int)(waiting.Failed[0].RetryAt!.Value.AddMinutes(1) - waiting.Failed[0].At).TotalHours);
        Assert.Equal([10, 1, 9], receiver.Requests.Select(request => JsonElement.Parse(request.Body).GetArrayLength()));
    }

    [Fact]
    [SecondTier]
    public async Task A_webhook_gets_the_trace_of_its_event_in_a_header_and_in_the_body()
    {
        using var traces = new TraceLog();
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Receiver.StatusAsync(http, receiver.Requests.Count == 1 ? 500 : 200);
        await node.SubscribeAsync("traced", Webhook(receiver));

        var trace = await traces.RunAsync(() => node.WriteAsync("traced"));
        await node.WriteAsync("traced");
        await Eventually.HoldsAsync(() => receiver.Requests.Count == 3);

        var requests = receiver.Requests.ToArray();
        Assert.All(requests[..2], request => Assert.Contains($"{trace}", request.Headers["traceparent"], StringComparison.Ordinal));
        Assert.Contains($"{trace}", JsonElement.Parse(requests[0].Body).GetProperty("traceparent").GetString(), StringComparison.Ordinal);
        Assert.Equal(requests[0].Body, requests[1].Body);
        Assert.False(requests[2].Headers.ContainsKey("traceparent"));
        Assert.DoesNotContain("traceparent", requests[2].Body, StringComparison.Ordinal);
        Assert.Equal("http-500", traces.Spans.First(span => span.DisplayName == "deliver traced").GetTagItem("error.type"));
    }

    [Fact]
    public async Task Events_that_share_a_commit_keep_their_own_traces_and_a_batch_has_the_same_id_without_them()
    {
        using var traces = new TraceLog();
        var note = node.Host.Client.Entities.Get<Note>("sharing");
        var causes = await Task.WhenAll(Enumerable.Range(0, 20).Select(
            number => traces.RunAsync(() => note.ExecuteAsync(new Write(number), cancellationToken: Cancel))));

        var feed = node.Host.Client.Events.FollowAsync("", prefix: "sharing", cancellationToken: Cancel);
        var events = await feed.Take(20).ToListAsync(Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal(
            causes.Select((trace, number) => $"{trace} {{\"number\":{number}}}").Order(),
            events.Select(one => $"{one.TraceParent?.Split('-')[1]} {one.Data}").Order());

        await using var receiver = await Receiver.StartAsync();
        var sender = node.Host.Services.GetRequiredService<IWebhookSender>();
        var to = new Destination { Webhook = $"{receiver.Address}", Batch = new BatchLimits(20, TimeSpan.Zero) };
        await sender.SendAsync("sharing", to, events, Cancel);
        await sender.SendAsync("sharing", to, [.. events.Select(one => one with { TraceParent = null })], Cancel);
        Assert.Equal(receiver.Requests.First().Headers["Idempotency-Key"], receiver.Requests.Last().Headers["Idempotency-Key"]);
    }

    [Fact]
    public async Task The_command_of_a_subscription_is_in_the_trace_of_its_event()
    {
        using var traces = new TraceLog();
        await node.SubscribeAsync("relayed", new { command = new { type = "copy", name = "append" } });

        var trace = await traces.RunAsync(() => node.WriteAsync("relayed"));

        await Eventually.HoldsAsync(() => traces.Spans.Any(span => span.DisplayName == "deliver relayed"));
        var commits = traces.Spans.Where(span => span.DisplayName == "commit");
        var commit = Assert.Single(commits, span => span.GetTagItem("actors.record.kind") is "entity/copy");
        Assert.Equal(trace, commit.TraceId);
    }

    [Fact]
    public async Task The_context_of_an_event_reaches_a_command_and_a_consumer_but_no_webhook()
    {
        await using var receiver = await Receiver.StartAsync();
        await node.SubscribeAsync("context-hook", Webhook(receiver));
        var command = new { type = "tenant-ticket", name = "mark", body = new { tenant = "acme" } };
        await node.SubscribeAsync("context-command", new { command });
        await node.SubscribeAsync("context-pull", new { pull = new { } });

        using (ActorsContext.Set("tenant", "acme")) await node.WriteAsync("context-hook", "context-command", "context-pull");

        await ReceivedAsync(receiver, ["context-hook"]);
        var request = receiver.Requests.Single();
        Assert.DoesNotContain("acme", request.Body + string.Concat(request.Headers.Values), StringComparison.Ordinal);
        var pulled = await Eventually.ReadAsync(
            () => node.Host.Client.Subscriptions.PullAsync("context-pull", cancellationToken: Cancel), events => !events.IsEmpty);
        Assert.Equal("acme", pulled[0].Context["tenant"]);
        Assert.Equal("acme", (await Tickets.EventsAsync(node.Host, "context-command", count: 1)).Single().Context["tenant"]);
    }

    [Fact]
    public async Task A_request_to_wait_for_no_time_gets_the_usual_delay()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) =>
        {
            http.Response.Headers.RetryAfter = "0";
            return Receiver.StatusAsync(http, 429);
        };
        await node.SubscribeAsync("eager", Webhook(receiver));
        await node.WriteAsync("eager");

        await Eventually.HoldsAsync(() => receiver.Requests.Count >= 3);

        var seconds = receiver.Requests.Select(request => JsonElement.Parse(request.Headers["webhook-timestamp"]).GetInt64()).ToList();
        Assert.InRange(seconds[2] - seconds[0], 2, long.MaxValue);
    }

    [Fact]
    public async Task A_webhook_gets_no_more_requests_at_once_than_its_concurrency()
    {
        await using var receiver = await Receiver.StartAsync();
        var running = 0;
        var excess = 0;
        receiver.Answer = async (_, http) =>
        {
            if (Interlocked.Increment(ref running) > 2) Interlocked.Increment(ref excess);
            await Task.Delay(20, http.RequestAborted);
            Interlocked.Decrement(ref running);
        };
        var keys = Enumerable.Range(0, 40).Select(i => $"limited{i}").ToList();
        await node.WriteAsync(keys);

        await node.PutAsync("limited", new { events = Notes("limited"), to = Webhook(receiver), from = "", concurrencyMax = 2 });

        await ReceivedAsync(receiver, keys);
        Assert.Equal(0, excess);
    }

    [Fact]
    public async Task Headers_reach_the_webhook_and_nobody_else()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (request, http) =>
        {
            http.Response.StatusCode = 401;
            return http.Response.WriteAsync($"Wrong: {request.Headers["Authorization"]}", http.RequestAborted);
        };
        var headers = new Dictionary<string, string> { ["Authorization"] = "Bearer canary-0123" };
        var to = new { webhook = new { url = receiver.Address, headers } };
        var created = await node.SubscribeAsync("headers", to, attempts: 1);
        var repeated = await node.SubscribeAsync("headers", to, attempts: 1);

        await node.WriteAsync("headers");

        await node.UntilAsync("headers", found => !found.Failed.IsEmpty);
        var shown = await node.Host.Http.GetStringAsync(new Uri("/v1/subscriptions/headers", UriKind.Relative), Cancel);
        Assert.Equal("Bearer canary-0123", receiver.Requests.First().Headers["Authorization"]);
        Assert.DoesNotContain("canary", $"{created}{shown}", StringComparison.Ordinal);
        Assert.Equal(created.GetProperty("version").GetInt64(), repeated.GetProperty("version").GetInt64());
    }

    [Theory]
    [InlineData("X-Key", "a\r\nX-Other: b")]
    [InlineData("X-Key", "***")]
    [InlineData("X-Key", null)]
    [InlineData("X Key", "a")]
    [InlineData("host", "a")]
    [InlineData("Content-Type", "a")]
    [InlineData("Webhook-Signature", "a")]
    public async Task A_header_that_cannot_be_sent_is_refused_by_name(string name, string? value)
    {
        await using var receiver = await Receiver.StartAsync();
        var to = new { webhook = new { url = receiver.Address, headers = new Dictionary<string, string?> { [name] = value } } };

        var problem = await node.PutAsync("wrong", new { events = Notes("wrong"), to }, succeeds: false);

        Assert.Contains($"'{name}'", problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }
}
