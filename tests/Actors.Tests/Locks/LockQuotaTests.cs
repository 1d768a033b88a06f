using System.Net;
using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>Limits on how many wait and how much hangs on a session, on a node of its own with low ones.</summary>
public sealed class LockQuotaTests
{
    [Fact]
    public async Task A_full_line_refuses_those_who_would_wait_and_the_rest_works()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Configuration["Actors:Locks:WaitersMax"] = "5");
        var locks = host.Client.Locks;
        var held = await locks.AcquireLeaseAsync("hot", Call("holder"), TimeSpan.Zero, Cancel);
        var line = Enumerable.Range(0, 5).Select(i => locks.AcquireLeaseAsync("hot", Call($"w{i}"), TimeSpan.FromSeconds(60), Cancel)).ToList();
        await Eventually.HoldsAsync(async () => (await locks.DescribeAsync("hot", cancellationToken: Cancel)).Waiting >= 5);

        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/locks/hot/leases") { Content = new StringContent("""{"owner":"late"}""", null, "application/json") };
        request.Headers.Add("Prefer", "wait=30");
        using var refused = await host.Http.SendAsync(request, Cancel);
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Contains("too-many-waiters", await refused.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        Assert.NotNull(refused.Headers.RetryAfter);

        // A try does not wait, and the holder and those in line are none the worse.
        Assert.Equal(ActorsErrorCode.LockHeld, (await Assert.ThrowsAsync<ActorsException>(() => locks.AcquireLeaseAsync("hot", Call("try"), TimeSpan.Zero, Cancel))).Code);
        await locks.RenewLeaseAsync("hot", held.LeaseId, cancellationToken: Cancel);
        await locks.ReleaseLeaseAsync("hot", held.LeaseId, Cancel);
        while (line.Count > 0)
        {
            var next = await Task.WhenAny(line);
            line.Remove(next);
            await locks.ReleaseLeaseAsync("hot", (await next).LeaseId, Cancel);
        }
    }

    [Fact]
    public async Task A_session_takes_no_more_holds_than_its_quota()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Configuration["Actors:Sessions:LeasesMax"] = "2");
        var locks = host.Client.Locks;
        using var opened = await host.Http.PostAsync(
            new Uri("/v1/sessions", UriKind.Relative), new StringContent("""{"owner":"p","ttlSeconds":60}""", null, "application/json"), Cancel);
        Assert.Equal(HttpStatusCode.Created, opened.StatusCode);
        var session = opened.Headers.Location!.OriginalString.Split('/')[^1];
        var first = await locks.AcquireLeaseAsync("a", Call("a") with { Session = session }, TimeSpan.Zero, Cancel);
        await locks.AcquireLeaseAsync("b", Call("b") with { Session = session }, TimeSpan.Zero, Cancel);
        var refused = await host.Http.PostAsync(
            new Uri("/v1/locks/c/leases", UriKind.Relative), new StringContent($$"""{"owner":"p","session":"{{session}}"}""", null, "application/json"), Cancel);
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Contains("too-many-locks", await refused.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

        // The release leaves the session without waiting for it, so the room comes a moment later.
        await locks.ReleaseLeaseAsync("a", first.LeaseId, Cancel);
        await Eventually.HoldsAsync(TryAcquireAsync, "the session has room for another lock");

        async Task<bool> TryAcquireAsync()
        {
            try
            {
                await locks.AcquireLeaseAsync("c", Call(Guid.NewGuid().ToString("N")) with { Session = session }, TimeSpan.Zero, Cancel);
                return true;
            }
            catch (ActorsException full) when (full.Code == ActorsErrorCode.TooManyLocks)
            {
                return false;
            }
        }
    }

    private static AcquireLock Call(string id) => new() { RequestId = id, Owner = "p", Ttl = TimeSpan.FromSeconds(60) };
}
