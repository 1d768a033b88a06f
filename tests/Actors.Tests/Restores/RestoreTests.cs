using System.Collections.Concurrent;
using System.Globalization;
using Actors.GrainStorage;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Storage;
using Actors.Tests.Cli;
using Actors.Tests.Outbound;
using Actors.Tests.Streams;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Restores;

/// <summary>What applications see when a node's file is really restored.</summary>
[Collection(LongestFirst.Mark + nameof(RestoreTests))]
public sealed class RestoreTests
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = Eventually.DefaultTimeout;

    [Fact]
    [SecondTier]
    public async Task No_number_repeats_even_if_one_backup_is_restored_twice_or_lacks_the_record()
    {
        await using var node = await RestoredNode.StartAsync();
        await IssueAsync(node, "old");
        node.BackUp();
        long[] issued = [.. await IssueAsync(node, "old"), .. await IssueAsync(node, "later")];
        for (var restores = 0; restores < 2; restores++)
        {
            await node.RestorePausedAsync();
            await node.ResumeAsync();
            long[] next = [.. await IssueAsync(node, "old"), .. await IssueAsync(node, "later")];
            Assert.All(next, number => Assert.InRange(number, issued.Max() + 1, 1L << 53));
            issued = next;
        }
    }

    [Fact]
    public async Task Nobody_holds_or_leads_during_the_hold_and_a_lost_version_never_matches()
    {
        await using var node = await RestoredNode.StartAsync();
        var first = await AcquireAsync(node, "a");
        await CampaignAsync(node, "a");
        var kept = await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 1 });
        node.BackUp();
        await node.SendAsync(HttpMethod.Delete, $"locks/l/leases/{first.Body["leaseId"]}");
        var second = await AcquireAsync(node, "b");
        await node.SendAsync(HttpMethod.Delete, "roles/r/candidates/a");
        await CampaignAsync(node, "b");
        var lost = await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 2 });
        await node.RestoreAsync();

        foreach (var lease in new[] { first, second })
        {
            var renewal = await node.SendAsync(HttpMethod.Put, $"locks/l/leases/{lease.Body["leaseId"]}");
            Assert.Equal((410, "lease-expired"), (renewal.Status, renewal.Code));
            Assert.Equal(412, (await node.SendAsync(HttpMethod.Get, $"locks/l/check?token={lease.Number("fencingToken")}")).Status);
        }

        var refused = await AcquireAsync(node, "c");
        Assert.Equal((503, "recovering", true), (refused.Status, refused.Code, refused.Body["retryable"]!.GetValue<bool>()));
        Assert.InRange(refused.RetryAfter!.Value, Short, RestoredNode.Hold * 1.1);
        Assert.False((await CampaignAsync(node, "a")).Body["isLeader"]!.GetValue<bool>());
        Assert.Equal(200, (await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 3 }, kept.ETag)).Status);
        Assert.Equal(412, (await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 4 }, lost.ETag)).Status);
    }

    [Fact]
    public async Task A_request_that_the_hold_has_refused_is_granted_later_with_the_same_id()
    {
        await using var node = await RestoredNode.StartAsync();
        var epoch = await node.RecoverAsync(RestoredNode.Hold);
        var request = new AcquireLock { RequestId = "same", Owner = "me" };
        var refused = await Assert.ThrowsAsync<ActorsException>(
            () => node.Client.Locks.AcquireLeaseAsync("l", request, Short / 10, Cancel));
        Assert.Equal((ActorsErrorCode.Recovering, true), (refused.Code, refused.IsTransient));
        await node.EndHoldAsync();
        Assert.Equal(epoch + 1, (await node.Client.Locks.AcquireLeaseAsync("l", request, TimeSpan.Zero, Cancel)).FencingToken);
    }

    [Fact]
    [SecondTier]
    public async Task The_end_of_the_hold_serves_those_who_wait_without_another_call()
    {
        await using var node = await RestoredNode.StartAsync();
        var (leaders, ttl) = (node.Client.Leaders, TimeSpan.FromHours(1));
        await node.RecoverAsync(Short * 2);
        var waiting = node.Client.Locks.AcquireLeaseAsync("l", new AcquireLock { RequestId = "a", Owner = "a" }, Patience, Cancel);
        await leaders.HeartbeatAsync("r", new Campaign { Candidate = "a", Ttl = ttl }, Cancel);
        await leaders.Partitions.HeartbeatAsync("g", new MemberHeartbeat { Member = "a", Partitions = 1, Ttl = ttl }, Cancel);

        await waiting;
        await Eventually.ReadAsync(() => leaders.DescribeAsync("r", Cancel), role => role.Leader == "a");
        await Eventually.ReadAsync(() => leaders.Partitions.DescribeAsync("g", Cancel), group => group.Partitions[0].Owner == "a");
    }

    [Fact]
    [SecondTier]
    public async Task Handles_that_outlive_a_restore_are_lost_and_their_clients_go_on()
    {
        await using var node = await RestoredNode.StartAsync(silo => silo.Configuration["Actors:Client:SessionTtl"] = "00:00:03");
        var (locks, leaders, ttl) = (node.Client.Locks, node.Client.Leaders, Short * 3);
        await using var inSession = await locks.AcquireAsync("a", cancellationToken: Cancel);
        await using var leader = await leaders.CampaignAsync("r", "me", new CampaignOptions { Ttl = ttl }, Cancel);
        await using var member = await leaders.Partitions.JoinAsync(
            "g", "me", new JoinOptions { Partitions = 1, Ttl = ttl }, (_, stop) => Task.Delay(Timeout.Infinite, stop), Cancel);
        node.BackUp();
        await using var lost = await locks.AcquireAsync("b", new LockRequest { Lease = LockLeaseKind.Private, Ttl = ttl }, default, Cancel);
        var epoch = await node.RestoreBeneathAsync(ttl);

        await using var next = await locks.AcquireAsync("b", wait: Patience, cancellationToken: Cancel);
        Assert.All([inSession.Lost, lost.Lost, leader.Lost], token => Assert.True(token.IsCancellationRequested));
        await using var again = await locks.AcquireAsync("a", wait: Patience, cancellationToken: Cancel);
        await using var elected = await leaders.CampaignAsync("r", "me", cancellationToken: Cancel).WaitAsync(Patience, Cancel);
        Assert.All([next.FencingToken, again.FencingToken, elected.Term], token => Assert.True(token > epoch));
        await Eventually.HoldsAsync(() => member.Owned is [var owned] && owned.Term > epoch);
    }

    [Fact]
    [SecondTier]
    public async Task A_leader_service_stops_and_runs_again_in_a_new_term()
    {
        var terms = new ConcurrentQueue<long>();
        await using var node = await RestoredNode.StartAsync(silo => silo.Services.AddSingleton(terms)
            .AddLeaderService<TermRecorder>("r", options => options.Campaign = new CampaignOptions { Ttl = Short * 3 }));
        await Eventually.HoldsAsync(() => !terms.IsEmpty);
        var epoch = await node.RecoverAsync(Short);
        await Eventually.HoldsAsync(() => terms.Last() > epoch);
    }

    [Fact]
    public async Task Sagas_run_during_the_hold()
    {
        await using var node = await RestoredNode.StartAsync();
        var epoch = await node.RecoverAsync(RestoredNode.Hold);
        var saga = await node.Client.Sagas.StartAsync<ArchiveNote>("s", new Noted(7), cancellationToken: Cancel);
        Assert.True((await saga.ResultAsync(Cancel).WaitAsync(Patience, Cancel)).Version > epoch);
        await Copies.UntilAsync(node.Host, "s", [7]);
    }

    [Fact]
    public async Task Activations_drop_what_the_store_has_lost_beneath_them()
    {
        await using var node = await RestoredNode.StartAsync();
        await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 1 });
        await node.Client.Leaders.SetPolicyAsync("r", LeaderPolicy.Default with { Seats = 2 }, Cancel);
        node.BackUp();
        var lost = await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 2 });
        await node.Client.Leaders.SetPolicyAsync("r", LeaderPolicy.Default with { Seats = 3 }, Cancel);
        var seen = await node.Client.Leaders.DescribeAsync("r", Cancel);
        await node.RestoreBeneathAsync(RestoredNode.Hold);

        Assert.Equal(412, (await node.SendAsync(HttpMethod.Put, "entities/document/d", new { n = 3 }, lost.ETag)).Status);
        await using var changes = node.Client.Leaders.ObserveAsync("r", seen.Version, Cancel).GetAsyncEnumerator(Cancel);
        Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(Patience, Cancel));
        Assert.Equal(2, changes.Current.Policy.Seats);
    }

    [Fact]
    public async Task Grain_state_keeps_a_restored_etag_and_never_matches_a_lost_one()
    {
        await using var node = await RestoredNode.StartAsync();
        var records = new GrainRecords(node.Host.Services.GetRequiredService<StoreRecords>(), TimeProvider.System);
        var (key, other) = (RecordKey.Create("grain", "a"), RecordKey.Create("grain", "b"));
        var kept = (await records.InsertAsync(key, "{}"))!.Value;
        node.BackUp();
        var lost = (await records.UpdateAsync(key, kept, "{}"))!.Value;
        var epoch = await node.RestoreBeneathAsync(RestoredNode.Hold);

        Assert.Equal(epoch + 1, await records.UpdateAsync(key, kept, "{}"));
        Assert.Null(await records.UpdateAsync(key, lost, "{}"));
        Assert.Equal(epoch + 1, await records.InsertAsync(other, "{}"));
    }

    [Fact]
    [SecondTier]
    public async Task Subscribers_webhooks_pulls_and_streams_go_on_in_a_node_that_ran_through_the_restore()
    {
        var readings = new Readings();
        await using var receiver = await Receiver.StartAsync();
        await using var node = await RestoredNode.StartAsync(silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Configuration["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(new byte[32]);
            silo.Services.AddSingleton(readings).AddSingleton<Faults>();
            silo.Services.AddSubscriber<Copier>("copy", options => options.On<Note, Noted>().FromOldest());
            silo.AddActorsStreams("actors", options => options.FromOldest());
        });
        var events = DeliveryNode.Notes("n");
        await node.SendAsync(HttpMethod.Put, "subscriptions/hook", new { events, to = DeliveryNode.Webhook(receiver) });
        await node.SendAsync(HttpMethod.Put, "subscriptions/pull", new { events = DeliveryNode.Notes("n3"), to = new { pull = new { } } });
        await DeliverAsync(1);
        node.BackUp();
        await DeliverAsync(2);
        await node.RestoreBeneathAsync(Short);

        await DeliverAsync(3);
        await Eventually.ReadAsync(
            () => node.SendAsync(HttpMethod.Post, "subscriptions/pull/pull", new { }),
            pulled => pulled.Body["events"]!.AsArray().Count == 1);

        async Task DeliverAsync(int number)
        {
            var key = $"n{number}";
            await node.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(number), cancellationToken: Cancel);
            await Copies.UntilAsync(node.Host, key, [number]);
            await DeliveryNode.ReceivedAsync(receiver, [key]);
            await Eventually.HoldsAsync(() => readings.Of(key).Contains(number));
        }
    }

    [Fact]
    [SecondTier]
    public async Task The_command_of_lock_run_is_stopped_and_the_next_one_waits_for_the_hold()
    {
        Requires.Linux("bash");
        await using var node = await RestoredNode.StartAsync();
        using var script = new Script();
        var server = node.Host.Http.BaseAddress!;
        var first = script.RunAsync(server, "actors lock run l --ttl 15s --grace 1s -- sleep 1000");
        await Eventually.ReadAsync(() => node.Client.Locks.DescribeAsync("l", null, Cancel), renewed => renewed.Version >= 3);
        var epoch = await node.RecoverAsync(RestoredNode.Hold);
        Assert.Contains("The store was restored from a backup.", await first, StringComparison.Ordinal);

        var second = script.RunAsync(server, "actors lock run l -- printenv ACTORS_FENCING_TOKEN");
        await Eventually.ReadAsync(() => node.Client.Locks.DescribeAsync("l", null, Cancel), found => found.Waiting == 1);
        await node.EndHoldAsync();
        Assert.EndsWith($"{epoch + 1}\n", await second, StringComparison.Ordinal);
    }

    private static Task<RestoredNode.Answer> AcquireAsync(RestoredNode node, string owner)
        => node.SendAsync(HttpMethod.Post, "locks/l/leases", new { owner, ttlSeconds = 300 });

    private static Task<RestoredNode.Answer> CampaignAsync(RestoredNode node, string candidate)
        => node.SendAsync(HttpMethod.Put, $"roles/r/candidates/{candidate}", new { ttlSeconds = 300 });

    /// <summary>Uses one of everything that issues numbers, gives it up again, and returns the numbers.</summary>
    private static async Task<long[]> IssueAsync(RestoredNode node, string name)
    {
        var lease = await node.SendAsync(HttpMethod.Post, $"locks/{name}/leases", new { owner = "me" });
        await node.SendAsync(HttpMethod.Delete, $"locks/{name}/leases/{lease.Body["leaseId"]}");
        var leader = await node.SendAsync(HttpMethod.Put, $"roles/{name}/candidates/me", new { });
        await node.SendAsync(HttpMethod.Delete, $"roles/{name}/candidates/me");
        var member = await node.SendAsync(HttpMethod.Put, $"groups/{name}/members/me", new { partitions = 1 });
        await node.SendAsync(HttpMethod.Delete, $"groups/{name}/members/me");
        var session = await node.Client.Sessions.OpenAsync($"{Guid.NewGuid():N}", new() { Owner = "me" }, Cancel);
        var document = await node.SendAsync(HttpMethod.Put, $"entities/document/{name}", new { id = Guid.NewGuid() });
        var subscription = await node.SendAsync(
            HttpMethod.Put, $"subscriptions/{name}", new { events = DeliveryNode.Notes($"{Guid.NewGuid()}"), to = new { pull = new { } } });
        return
        [
            lease.Number("fencingToken"), leader.Number("term"), member.Number("membership"), member.Number("generation"),
            member.Body["assigned"]![0]!["term"]!.GetValue<long>(), session.Token, subscription.Number("version"),
            long.Parse(document.ETag!.Trim('"'), CultureInfo.InvariantCulture),
        ];
    }

    private sealed class TermRecorder(ConcurrentQueue<long> terms) : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken stopping)
        {
            terms.Enqueue(context.Term);
            return Task.Delay(Timeout.Infinite, stopping);
        }
    }
}
