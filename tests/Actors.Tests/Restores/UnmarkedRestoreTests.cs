using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Hosting;
using Actors.Locks;
using Actors.Storage;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Restores;

/// <summary>What a store notices about its past without being told.</summary>
[Collection(LongestFirst.Mark + nameof(UnmarkedRestoreTests))]
public sealed class UnmarkedRestoreTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private string Live => _folder.Combine("actors.db");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_older_copy_of_the_file_is_recovered_and_an_equal_one_is_not()
    {
        var copy = _folder.Combine("copy");
        await WriteAsync();
        File.Copy(Live, copy);
        File.Copy(copy, Live, overwrite: true);
        Assert.Equal(2, await WriteAsync());

        File.Copy(copy, Live, overwrite: true);
        var recovered = await WriteAsync();
        Assert.True(recovered > 2, $"The version {recovered} was issued twice.");
        Assert.Equal(recovered + 1, await WriteAsync());

        File.Copy(copy, Live, overwrite: true);
        Assert.True(await WriteAsync() > recovered + 1);
    }

    [Fact]
    public async Task An_older_copy_of_the_file_is_paused()
    {
        var copy = _folder.Combine("copy");
        await WriteAsync();
        File.Copy(Live, copy);
        await WriteAsync();
        File.Copy(copy, Live, overwrite: true);

        await using var store = await OpenAsync();

        Assert.Equal(StoreRecovery.Endless, store.HoldLeft("a"));
    }

    [Fact]
    public async Task The_file_of_a_backup_is_paused()
    {
        await using var node = await RestoredNode.StartAsync();
        node.BackUp();

        await node.PutBackAsync();

        Assert.True((bool)(await node.SendAsync(HttpMethod.Get, "store")).Body["paused"]!);
    }

    [Fact]
    public async Task In_production_a_store_whose_file_was_lost_starts_only_when_the_new_one_is_expected()
    {
        await WriteAsync();
        File.Delete(Live);

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartInProductionAsync(expectedId: null));
        await Assert.ThrowsAsync<ActorsSetupException>(() => StartInProductionAsync(expectedId: null));

        Assert.Contains("is not the store that was used here before", refused.Message, StringComparison.Ordinal);
        await StartInProductionAsync(refused.Message.Split(' ')[^1].TrimEnd('.'));

        async Task StartInProductionAsync(string? expectedId)
        {
            var database = new SqliteDatabase(new SqliteStorageOptions { Path = Live }, TimeProvider.System);
            var options = new RecordStoreOptions { IsProduction = true, ExpectedId = expectedId };
            await using var store = new RecordStore([database], options, TimeProvider.System);
            await store.MigrateAsync(Cancel);
        }
    }

    [Fact]
    public async Task A_store_that_is_not_the_expected_one_is_refused_and_stays_empty()
    {
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(("ExpectedId", "0badf00d")));
        Assert.Contains("is empty, but Actors:Storage:ExpectedId", refused.Message, StringComparison.Ordinal);

        string id;
        await using (var store = await OpenAsync()) id = store.Store.Map.Founders[0];
        await (await StartAsync(("ExpectedId", $" {id.ToUpperInvariant()}"))).DisposeAsync();
    }

    [Theory]
    [InlineData(null, 3600)]
    [InlineData("90s", 90)]
    public async Task The_hold_lasts_as_long_as_a_long_lease_unless_it_is_set(string? setting, int seconds)
    {
        await using (var before = await StartAsync(("RestoreHold", setting)))
        {
            var request = new AcquireLock { RequestId = "nightly", Owner = "job", Ttl = TimeSpan.FromHours(1) };
            await before.Client.Locks.AcquireLeaseAsync("report", request, TimeSpan.Zero, Cancel);
            await before.Client.Locks.ReleaseLeaseAsync("report", "nightly", Cancel);
        }

        await using var host = await StartAsync(("RestoreHold", setting));
        var store = host.Services.GetRequiredService<RecordStore>();
        var epoch = await store.RecoverAsync(hold: null, above: null, Cancel);
        Assert.InRange(store.HoldLeft(epoch).TotalSeconds, seconds * 0.5, (seconds * 1.05) + 1);

        epoch = await store.RecoverAsync(TimeSpan.FromSeconds(5), epoch + 1_000_000_000, Cancel);
        Assert.InRange(store.HoldLeft(epoch).TotalSeconds, 0, 6);
    }

    [Fact]
    public async Task A_silo_that_runs_through_a_restore_adds_the_long_leases_that_it_has_lost()
    {
        await using var silo = await OpenAsync();
        await silo.Store.CommitAsync(await silo.DecideAsync("a") with { LongestLease = TimeSpan.FromHours(1) });
        var (key, value) = (await silo.Store.FirstMember.RefreshAsync(Cancel)).Meta.Single(entry => entry.Key == "lease_minutes_60");
        await silo.Store.FirstMember.Meta!.RemoveAsync(key, value, Cancel);

        var epoch = await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        await Eventually.HoldsAsync(() => silo.Store.HoldLeft(epoch) > TimeSpan.FromMinutes(50));
        Assert.Contains(key, (await silo.Store.FirstMember.RefreshAsync(Cancel)).Meta.Keys);
    }

    [Fact]
    public async Task A_long_lease_that_is_granted_just_after_a_hold_does_not_begin_it_again()
    {
        var time = new SkippingTime();
        var database = new SqliteDatabase(new SqliteStorageOptions { Path = Live }, TimeProvider.System);
        await using var silo = await OpenStore.OfAsync(time, database);
        await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        var lease = await silo.DecideAsync("a") with { LongestLease = TimeSpan.FromHours(1) };

        time.SkippedSeconds = 70;
        await silo.Store.CommitAsync(lease);

        await Eventually.HoldsAsync(() => silo.Store.FirstMember.Epoch is { IsHeld: false });
    }

    [Fact]
    [SecondTier]
    public async Task A_cluster_on_Redis_notices_that_a_snapshot_of_its_server_was_started()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        await using var server = await ServerCopies.StartAsync();
        Assert.Equal(0, await CountAsync(server));
        await using var snapshot = await server.CloneAsync(follows: false, Cancel);
        Assert.Equal(0, await CountAsync(server));

        Assert.True(await CountAsync(snapshot) > 0);

        // Returns the epoch.
        async Task<long> CountAsync(PostgresServer postgres)
        {
            await using var node = await ShopNode.StartAsync(new Dictionary<string, string>
            {
                ["Actors:Clustering:Provider"] = "Redis",
                ["Actors:Silo:Address"] = "127.0.0.1",
                ["ConnectionStrings:actors_redis"] = redis.ConnectionString,
                ["ConnectionStrings:actors_postgres"] = postgres.ConnectionString,
            });
            using var put = await node.Http.PutAsJsonAsync("/v1/entities/document/a", Guid.NewGuid(), Cancel);
            put.EnsureSuccessStatusCode();
            return (long?)(await node.Http.GetFromJsonAsync<JsonNode>("/v1/store", Cancel))!["epoch"] ?? 0;
        }
    }

    private Task<ActorsTestHost> StartAsync((string Name, string? Value) setting) => ActorsTestHost.StartAsync(
        actors => actors.UseSqlite(Live),
        silo =>
        {
            if (setting.Value is not null) silo.Configuration[$"Actors:Storage:{setting.Name}"] = setting.Value;
        });

    private Task<OpenStore> OpenAsync()
        => OpenStore.OfAsync(TimeProvider.System, new SqliteDatabase(new SqliteStorageOptions { Path = Live }, TimeProvider.System));

    private async Task<long> WriteAsync()
    {
        await using var store = await OpenAsync();
        return await store.WriteAsync("a");
    }

    /// <summary>Unlike a fake clock, it fires no timer when it skips, so the store has not yet stored the end of its hold.</summary>
    private sealed class SkippingTime : TimeProvider
    {
        internal long SkippedSeconds { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (SkippedSeconds * TimestampFrequency);
    }
}
