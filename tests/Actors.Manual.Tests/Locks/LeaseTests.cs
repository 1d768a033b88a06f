using Actors.Locks;
using Actors.Sessions;
using Actors.Testing;

namespace Actors.Manual.Tests.Locks;

/// <summary>The XML examples in which the caller renews a lease or a session itself.</summary>
[SecondTier]
public sealed class LeaseTests
{
    [Fact]
    public async Task A_lease_is_current_until_it_is_released()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        var request = new AcquireLock { RequestId = Guid.NewGuid().ToString(), Owner = "me", Ttl = TimeSpan.FromSeconds(30) };
        var lease = await actors.Locks.AcquireLeaseAsync("report", request, wait: TimeSpan.Zero);
        await actors.Locks.RenewLeaseAsync("report", lease.LeaseId);
        await actors.Locks.ConvertLeaseAsync("report", lease.LeaseId, lease.FencingToken, LockMode.Shared);
        Refusal? stale = await actors.Locks.CheckAsync("report", lease.FencingToken);  // Null while the token is current.
        await actors.Locks.ReleaseLeaseAsync("report", lease.LeaseId);
        await actors.Locks.CancelRequestAsync("report", request.RequestId);            // After a cancelled acquire. Never throws.

        Assert.Null(stale);
        Assert.NotNull(await actors.Locks.CheckAsync("report", lease.FencingToken));
    }

    [Fact]
    public async Task The_end_of_a_session_frees_its_locks()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        var id = Guid.NewGuid().ToString();
        await actors.Sessions.OpenAsync(id, new OpenSession { Owner = "me", Ttl = TimeSpan.FromSeconds(30) });
        var request = new AcquireLock { RequestId = Guid.NewGuid().ToString(), Owner = "me", Session = id };
        await actors.Locks.AcquireLeaseAsync("import", request, wait: TimeSpan.Zero);

        var renewed = await actors.Sessions.RenewAsync(id, seenNote: 0);                      // Also returns the new notes.
        var heard = await actors.Sessions.ListenAsync(id, seenNote: 0, wait: TimeSpan.Zero);  // Waits for notes, and does not renew.
        var session = await actors.Sessions.DescribeAsync(id);
        var open = await actors.Sessions.ListAsync(new ListSessions());
        await actors.Sessions.EndAsync(id);

        Assert.Empty(renewed.Notes.Concat(heard.Notes));
        Assert.Equal("import", Assert.Single(session!.Locks));
        Assert.Equal(id, Assert.Single(open.Items).SessionId);
        await using var next = await actors.Locks.TryAcquireAsync("import");
        Assert.NotNull(next);
    }
}
