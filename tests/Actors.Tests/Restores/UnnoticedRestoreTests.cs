using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Restores;

/// <summary>Tokens and terms rise also where nothing reveals that the store has lost them.</summary>
public sealed class UnnoticedRestoreTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Tokens_and_terms_rise_after_a_snapshot_of_the_whole_disk()
    {
        await IssueAsync("live");
        Directory.CreateDirectory(_folder.Combine("snapshot"));
        foreach (var file in new DirectoryInfo(_folder.Combine("live")).GetFiles())
        {
            file.CopyTo(Path.Combine(_folder.Combine("snapshot"), file.Name));
        }

        var lost = await IssueAsync("live");

        AssertAbove(lost, await IssueAsync("snapshot"));
    }

    [Fact]
    public async Task Tokens_and_terms_rise_on_an_empty_database()
    {
        var lost = await IssueAsync("live");

        AssertAbove(lost, await IssueAsync("empty"));
    }

    private static void AssertAbove(long[] lost, long[] issued)
        => Assert.All(lost.Zip(issued), pair => Assert.True(pair.Second > pair.First, $"{pair.Second} follows {pair.First}."));

    /// <summary>Returns a lock's token, a leader's term and a partition's term.</summary>
    private async Task<long[]> IssueAsync(string folder)
    {
        var file = Path.Combine(_folder.Combine(folder), "actors.db");
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseSqlite(file));
        var id = $"{Guid.NewGuid():N}";

        var request = new AcquireLock { RequestId = id, Owner = "job", Ttl = TimeSpan.FromSeconds(15) };
        await host.Client.Locks.AcquireLeaseAsync("report", request, TimeSpan.Zero, Cancel);
        await host.Client.Locks.ReleaseLeaseAsync("report", id, Cancel);
        var token = (await host.Client.Locks.DescribeAsync("report", cancellationToken: Cancel)).LastToken;

        var term = await JoinAndLeaveAsync(host, $"/v1/roles/primary/candidates/{id}", new { ttlSeconds = 15 }, "term");
        var member = new { ttlSeconds = 15, partitions = 2 };
        return [token, term, await JoinAndLeaveAsync(host, $"/v1/groups/shards/members/{id}", member, "membership")];
    }

    private static async Task<long> JoinAndLeaveAsync(ActorsTestHost host, string path, object body, string number)
    {
        using var joined = await host.Http.PutAsJsonAsync(path, body, Cancel);
        var reply = await joined.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(Cancel);
        using var left = await host.Http.DeleteAsync(path, Cancel);
        left.EnsureSuccessStatusCode();
        return (long)reply![number]!;
    }
}
