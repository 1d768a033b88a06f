using System.Net;
using System.Text.Json.Nodes;
using Actors.Locks;
using Actors.Records;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>Locks through the HTTP door.</summary>
[Collection(nameof(LockNode))]
public sealed class LockEndpointsTests(LockNode node)
{
    [Fact]
    public async Task A_lock_is_taken_renewed_and_released()
    {
        var name = LockNode.Name();
        var (response, lease) = await node.SendAsync(
            HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "me", ttlSeconds = 30, metadata = new { host = "a" } }, Cancel);
        Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        var id = (string)lease!["leaseId"]!;
        Assert.Equal($"/v1/locks/{name}/leases/{id}", response.Headers.Location!.OriginalString);
        Assert.Equal(30, (double)lease["ttlSeconds"]!);

        var (_, held) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}", null, Cancel);
        Assert.Equal("held", (string)held!["state"]!);
        Assert.Equal("exclusive", (string)held["mode"]!);
        Assert.Equal("me", (string)held["holders"]![0]!["owner"]!);
        Assert.Equal("a", (string)held["holders"]![0]!["metadata"]!["host"]!);
        Assert.Equal((long)lease["fencingToken"]!, (long)held["lastToken"]!);
        Assert.True((long)held["lastToken"]! <= (long)held["version"]!);

        var (renewed, again) = await node.SendAsync(HttpMethod.Put, $"/v1/locks/{name}/leases/{id}", new { ttlSeconds = 60 }, Cancel);
        Assert.Equal(HttpStatusCode.OK, renewed.StatusCode);
        Assert.Equal(60, (double)again!["ttlSeconds"]!);
        var (bare, _) = await node.SendAsync(HttpMethod.Put, $"/v1/locks/{name}/leases/{id}", null, Cancel);
        Assert.Equal(HttpStatusCode.OK, bare.StatusCode);

        for (var repeat = 0; repeat < 2; repeat++)
        {
            var (released, _) = await node.SendAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{id}", null, Cancel);
            Assert.Equal(HttpStatusCode.NoContent, released.StatusCode);
        }

        var (_, free) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}", null, Cancel);
        Assert.Equal("free", (string)free!["state"]!);
        Assert.Empty(free["holders"]!.AsArray());
        var (_, history) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}/history", null, Cancel);
        Assert.Equal("released", (string)history!["items"]![0]!["how"]!);
    }

    [Fact]
    public async Task A_held_lock_refuses_at_once_and_says_who_holds_it()
    {
        var name = LockNode.Name();
        var lease = await node.AcquireAsync(name, "first");
        var (response, problem) = await node.SendAsync(HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "second" }, Cancel);
        Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
        Assert.Equal("lock-held", (string)problem!["code"]!);
        Assert.Equal("first", (string)problem["holder"]!);
        Assert.Equal((long)lease["fencingToken"]!, (long)problem["fencingToken"]!);
        Assert.Equal(0, (long)problem["waiting"]!);
        Assert.InRange(response.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 1, 16);
    }

    [Fact]
    public async Task Who_repeats_a_key_is_told_that_the_grant_was_made_before()
    {
        var path = $"/v1/locks/{LockNode.Name()}/leases";
        var (first, lease) = await node.SendAsync(HttpMethod.Post, path, new { owner = "me" }, Cancel, ("Idempotency-Key", "run-1"));
        var (again, same) = await node.SendAsync(HttpMethod.Post, path, new { owner = "me" }, Cancel, ("Idempotency-Key", "run-1"));
        Assert.Equal((HttpStatusCode.Created, HttpStatusCode.Created), (first.StatusCode, again.StatusCode));
        Assert.Equal((long)lease!["fencingToken"]!, (long)same!["fencingToken"]!);
        Assert.False(first.Headers.Contains("Actors-Replayed"));
        Assert.Equal("true", again.Headers.GetValues("Actors-Replayed").Single());
    }

    [Fact]
    public async Task Waiters_are_served_in_order_and_tokens_rise()
    {
        var name = LockNode.Name();
        var first = await node.AcquireAsync(name, "w0");
        var line = new List<Task<System.Text.Json.Nodes.JsonNode>>();
        for (var i = 1; i <= 5; i++)
        {
            line.Add(node.AcquireAsync(name, $"w{i}", wait: 30));
            await WaitersAsync(name, i);
        }

        var token = (long)first["fencingToken"]!;
        var lease = first;
        foreach (var next in line)
        {
            await node.SendAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{lease["leaseId"]}", null, Cancel);
            lease = await next;
            Assert.True((long)lease["fencingToken"]! > token);
            token = (long)lease["fencingToken"]!;
        }
    }

    [Fact]
    public async Task A_wait_that_ends_without_the_lock_leaves_the_line()
    {
        var name = LockNode.Name();
        await node.AcquireAsync(name, "holder");
        var (response, _) = await node.SendAsync(
            HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "waiter" }, Cancel, ("Prefer", "wait=1"));
        Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
        await WaitersAsync(name, 0);
    }

    [Fact]
    public async Task A_request_is_cancelled_when_its_caller_disconnects()
    {
        var name = LockNode.Name();
        await node.AcquireAsync(name, "holder");
        using var gone = new CancellationTokenSource();
        var waiting = node.SendAsync(HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "waiter" }, gone.Token, ("Prefer", "wait=30"));
        await WaitersAsync(name, 1);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await WaitersAsync(name, 0);
    }

    [Fact]
    public async Task A_waiter_with_a_key_that_has_disconnected_is_not_granted_the_lock()
    {
        var name = LockNode.Name();
        var holder = await node.AcquireAsync(name, "holder");
        using var gone = new CancellationTokenSource();
        (string, string)[] key = [("Idempotency-Key", name), ("Prefer", "wait=30")];
        var waiting = node.SendAsync(HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "waiter" }, gone.Token, key);
        await WaitersAsync(name, 1);
        await gone.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        var grain = node.Host.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, name);
        await Eventually.HoldsAsync(async () => (await grain.TraceAsync(Cancel)).Waiters.IsEmpty, "the lock has closed the poll");

        await node.SendAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{holder["leaseId"]}", null, Cancel);

        Assert.Empty((await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}", null, Cancel)).Body!["holders"]!.AsArray());
    }

    /// <summary>A load balancer that gave up on a front end may have sent the request to another one, and the caller may use the lock.</summary>
    [Fact]
    public async Task A_request_with_a_key_stays_when_its_connection_ends()
    {
        var name = LockNode.Name();
        var holder = await node.AcquireAsync(name, "holder");
        using var gone = new CancellationTokenSource();
        (string, string)[] key = [("Idempotency-Key", $"key-{name}"), ("Prefer", "wait=30")];
        var first = node.SendAsync(HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "waiter" }, gone.Token, key);
        await WaitersAsync(name, 1);
        var second = node.SendAsync(HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = "waiter" }, Cancel, key);
        await gone.CancelAsync();
        await Record.ExceptionAsync(() => first);
        await node.SendAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{holder["leaseId"]}", null, Cancel);
        Assert.Equal(HttpStatusCode.Created, (await second).Response.StatusCode);
        await Task.Delay(200, Cancel);
        Assert.Equal(200, await StatusAsync(HttpMethod.Put, $"/v1/locks/{name}/leases/key-{name}", null));
    }

    [Fact]
    public async Task The_same_idempotency_key_gets_the_same_grant_and_never_an_orphan()
    {
        var name = LockNode.Name();
        var key = ("Idempotency-Key", "key-1");
        var path = $"/v1/locks/{name}/leases";
        var (_, one) = await node.SendAsync(HttpMethod.Post, path, new { owner = "me" }, Cancel, key);
        var (_, two) = await node.SendAsync(HttpMethod.Post, path, new { owner = "me" }, Cancel, key);
        Assert.Equal((long)one!["fencingToken"]!, (long)two!["fencingToken"]!);
        Assert.Equal("key-1", (string)two["leaseId"]!);

        var (other, reused) = await node.SendAsync(HttpMethod.Post, path, new { owner = "you" }, Cancel, key);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, other.StatusCode);
        Assert.Equal("request-id-reused", (string)reused!["code"]!);

        await node.SendAsync(HttpMethod.Delete, $"{path}/key-1", null, Cancel);
        var (late, _) = await node.SendAsync(HttpMethod.Post, path, new { owner = "me" }, Cancel, key);
        Assert.Equal(HttpStatusCode.Gone, late.StatusCode);
    }

    [Fact]
    public async Task A_lease_that_is_not_renewed_expires_and_says_so()
    {
        var name = LockNode.Name();
        var lease = await node.AcquireAsync(name, "dead", ttlSeconds: 1);
        var next = await node.AcquireAsync(name, "next", wait: 30);
        Assert.True((long)next["fencingToken"]! > (long)lease["fencingToken"]!);
        var path = $"/v1/locks/{name}/leases/{lease["leaseId"]}";
        var (renewal, problem) = await node.SendAsync(HttpMethod.Put, path, null, Cancel);
        Assert.Equal(HttpStatusCode.Gone, renewal.StatusCode);
        Assert.Equal("lease-expired", (string)problem!["code"]!);
        var (release, _) = await node.SendAsync(HttpMethod.Delete, path, null, Cancel);
        Assert.Equal(HttpStatusCode.Gone, release.StatusCode);
        var (_, held) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}", null, Cancel);
        Assert.Equal("next", (string)held!["holders"]![0]!["owner"]!);
    }

    [Fact]
    public async Task An_operator_breaks_only_the_grant_that_it_saw()
    {
        var name = LockNode.Name();
        var lease = await node.AcquireAsync(name, "stuck");
        var token = (long)lease["fencingToken"]!;
        var path = $"/v1/locks/{name}/holder";
        var reason = new { reason = "host is gone" };
        Assert.Equal(428, await StatusAsync(HttpMethod.Delete, path, reason));
        Assert.Equal(412, await StatusAsync(HttpMethod.Delete, path, reason, ("If-Match", $"\"{token + 1}\"")));
        Assert.Equal(400, await StatusAsync(HttpMethod.Delete, path, reason, ("If-Match", "*")));
        Assert.Equal(400, await StatusAsync(HttpMethod.Delete, path, new { reason = "" }, ("If-Match", $"\"{token}\"")));
        Assert.Equal(204, await StatusAsync(HttpMethod.Delete, path, reason, ("If-Match", $"\"{token}\"")));
        Assert.Equal(204, await StatusAsync(HttpMethod.Delete, path, reason, ("If-Match", $"\"{token}\"")));
        Assert.Equal(410, await StatusAsync(HttpMethod.Put, $"/v1/locks/{name}/leases/{lease["leaseId"]}", null));
        var (_, history) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}/history", null, Cancel);
        Assert.Equal("broken", (string)history!["items"]![0]!["how"]!);
        Assert.Equal("host is gone", (string)history["items"]![0]!["reason"]!);
    }

    [Fact]
    public async Task Only_the_present_token_passes_the_check()
    {
        var name = LockNode.Name();
        var lease = await node.AcquireAsync(name, "me");
        var token = (long)lease["fencingToken"]!;
        Assert.Equal(200, await StatusAsync(HttpMethod.Get, $"/v1/locks/{name}/check?token={token}", null));
        Assert.Equal(412, await StatusAsync(HttpMethod.Get, $"/v1/locks/{name}/check?token={token + 1}", null));
        await node.SendAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{lease["leaseId"]}", null, Cancel);
        var (response, problem) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}/check?token={token}", null, Cancel);
        Assert.Equal(HttpStatusCode.PreconditionFailed, response.StatusCode);
        Assert.Equal("stale-fencing-token", (string)problem!["code"]!);
    }

    [Fact]
    public async Task A_lock_is_returned_with_its_queue_and_history_if_they_are_asked_for()
    {
        var name = LockNode.Name();
        var lease = await node.AcquireAsync(name, "first");
        await StatusAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{lease["leaseId"]}", null);
        var (_, plain) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}", null, Cancel);
        Assert.Null(plain!["waiters"] ?? plain["history"]);
        var (_, full) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}?include=waiters,history", null, Cancel);
        Assert.Empty(full!["waiters"]!.AsArray());
        Assert.Equal("first", (string)full["history"]![0]!["owner"]!);
        var (response, problem) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}?include=waiters,future", null, Cancel);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Equal("Unknown include 'future'. Use 'waiters' or 'history', or several separated by ','.", (string)problem!["detail"]!);
    }

    [Fact]
    public async Task Locks_are_listed_by_prefix_and_state_over_pages()
    {
        var prefix = LockNode.Name();
        var held = await Task.WhenAll(Enumerable.Range(0, 5).Select(i => node.AcquireAsync($"{prefix}-{i}", "me")));
        await node.SendAsync(HttpMethod.Delete, $"/v1/locks/{prefix}-2/leases/{held[2]["leaseId"]}", null, Cancel);
        Assert.Equal(["0", "1", "2", "3", "4"], await ListAsync($"prefix={prefix}&limit=2"));
        Assert.Equal(["0", "1", "3", "4"], await ListAsync($"prefix={prefix}&limit=3&state=held"));
        Assert.Equal(["2"], await ListAsync($"prefix={prefix}&state=free"));

        Assert.Empty(await ListAsync($"prefix={prefix}&state=contended"));
        var waiting = new List<Task>();
        foreach (var i in (int[])[3, 0, 4])
        {
            waiting.Add(node.SendAsync(
                HttpMethod.Post, $"/v1/locks/{prefix}-{i}/leases", new { owner = "waiter" }, Cancel, ("Idempotency-Key", "waiter"), ("Prefer", "wait=30")));
            await WaitersAsync($"{prefix}-{i}", 1);

            // Each grain reads the database's clock for itself, so their times differ by some milliseconds.
            await Task.Delay(100, Cancel);
        }

        // The longest wait first.
        Assert.Equal(["3", "0", "4"], await ListAsync($"prefix={prefix}&limit=1&state=contended"));
        Assert.Equal(["3", "0", "4"], await ListAsync($"prefix={prefix}&limit=2&state=contended"));
        var (_, all) = await node.SendAsync(HttpMethod.Get, $"/v1/locks?prefix={prefix}", null, Cancel);
        Assert.Equal([1, 0, 0, 1, 1], all!["items"]!.AsArray().Select(item => (int)item!["waiting"]!));
        Assert.Equal([true, false, false, true, true], all["items"]!.AsArray().Select(item => item!["waitingSince"] is not null));
        Assert.Equal(400, await StatusAsync(HttpMethod.Get, $"/v1/locks?state=contended&cursor={all["nextCursor"] ?? "bG9jawphCg"}", null));
        foreach (var i in (int[])[3, 0, 4]) await StatusAsync(HttpMethod.Delete, $"/v1/locks/{prefix}-{i}/leases/waiter", null);
        await Task.WhenAll(waiting);
        Assert.Empty(await ListAsync($"prefix={prefix}&state=contended"));

        async Task<List<string>> ListAsync(string query)
        {
            var names = new List<string>();
            string? cursor = null;
            do
            {
                var (response, page) = await node.SendAsync(
                    HttpMethod.Get, $"/v1/locks?{query}{(cursor is null ? "" : $"&cursor={cursor}")}", null, Cancel);
                Assert.Equal(HttpStatusCode.OK, response.StatusCode);
                names.AddRange(page!["items"]!.AsArray().Select(item => ((string)item!["name"]!)[(prefix.Length + 1)..]));
                cursor = (string?)page["nextCursor"];
            }
            while (cursor is not null);
            return names;
        }
    }

    [Fact]
    public async Task A_caller_that_repeats_its_wait_keeps_its_place_in_the_queue()
    {
        var name = LockNode.Name();
        await node.AcquireAsync(name, "holder");
        Assert.Equal(HttpStatusCode.Conflict, (await WaitAsync("first", 1)).Response.StatusCode);
        var second = WaitAsync("second", 30);
        await WaitersAsync(name, 1);
        var first = WaitAsync("first", 30);
        await WaitersAsync(name, 2);

        var (_, waiters) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}/waiters", null, Cancel);
        Assert.Equal(["first", "second"], waiters!["items"]!.AsArray().Select(waiter => (string)waiter!["owner"]!));
        Assert.True((DateTimeOffset)waiters["items"]![0]!["since"]! < (DateTimeOffset)waiters["items"]![1]!["since"]!);
        foreach (var id in (string[])["first", "second"]) await StatusAsync(HttpMethod.Delete, $"/v1/locks/{name}/leases/{id}", null);
        await Task.WhenAll(first, second);

        Task<(HttpResponseMessage Response, JsonNode? Body)> WaitAsync(string id, int seconds) => node.SendAsync(
            HttpMethod.Post, $"/v1/locks/{name}/leases", new { owner = id }, Cancel, ("Idempotency-Key", id), ("Prefer", $"wait={seconds}"));
    }

    private async Task<int> StatusAsync(HttpMethod method, string path, object? body, params (string Name, string Value)[] headers)
        => (int)(await node.SendAsync(method, path, body, Cancel, headers)).Response.StatusCode;

    private Task WaitersAsync(string name, int count) => Eventually.HoldsAsync(
        async () =>
        {
            var (_, waiters) = await node.SendAsync(HttpMethod.Get, $"/v1/locks/{name}/waiters", null, Cancel);
            return waiters!["items"]!.AsArray().Count == count;
        },
        $"'{name}' has {count} waiters");
}
