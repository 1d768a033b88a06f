using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Storage;

public sealed class KeylessSiloTests(SharedPostgres postgres) : IDisposable
{
    private const string Secret = """{"card":{"$actors-secret":"4242"}}""";
    private const string Unmark = "delete from actors.meta where key = 'encrypted'";

    private static readonly string Key = Convert.ToBase64String(new byte[32]);
    private static readonly string OtherKey = Convert.ToBase64String([.. Enumerable.Repeat((byte)1, 32)]);

    private readonly TempFolder _folder = new();
    private readonly FakeLogger<RecordStore> _logger = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("state")]
    [InlineData("event")]
    [InlineData("receipt")]
    public async Task One_that_starts_alone_on_an_encrypted_store_writes_all_but_secrets(string place)
    {
        await using (var keyed = await OpenFileAsync(Key)) await keyed.CommitAsync(Write("first", Secret));
        await using var keyless = await OpenFileAsync();
        var write = place switch
        {
            "state" => Write("second", Secret),
            "event" => Write("second", "{}") with { Events = [new NewEvent("paid", Secret)] },
            _ => Write("second", "{}") with { Receipts = [new NewReceipt("r", Guid.NewGuid(), Secret, TimeSpan.FromDays(1))] },
        };

        var refused = await Assert.ThrowsAsync<StoreOverloadedException>(() => keyless.CommitAsync(write));

        Assert.Contains("Actors:Storage:SecretKeys", refused.Message, StringComparison.Ordinal);
        Assert.Equal(LogLevel.Error, _logger.LatestRecord.Level);
        Assert.Equal(WriteResult.Committed, await keyless.CommitAsync(Write("second", "{}")));
    }

    [Fact]
    public async Task A_store_whose_key_is_lost_accepts_secrets_with_a_new_key()
    {
        await using (var keyed = await OpenFileAsync(Key)) await keyed.CommitAsync(Write("first", Secret));
        await using var next = await OpenFileAsync(OtherKey);

        Assert.Equal(WriteResult.Committed, await next.CommitAsync(Write("second", Secret)));
    }

    [Fact]
    public async Task One_in_Development_writes_secrets_without_a_warning()
    {
        await using var keyless = await OpenFileAsync();

        Assert.Equal(WriteResult.Committed, await keyless.CommitAsync(Write("first", Secret)));
        Assert.Empty(Warnings());
    }

    [Fact]
    public async Task One_in_a_deployment_writes_all_but_secrets()
    {
        var file = new SqliteDatabase(new SqliteStorageOptions { Path = _folder.Combine("actors.db") }, TimeProvider.System);
        await using var keyless = await OpenAsync(file, keys: [], requiresKey: true);

        var refused = await Assert.ThrowsAsync<ArgumentException>(() => keyless.CommitAsync(Write("first", Secret)));

        Assert.Contains("actors init", refused.Message, StringComparison.Ordinal);
        Assert.Equal(WriteResult.Committed, await keyless.CommitAsync(Write("first", "{}")));
    }

    [Fact]
    [SecondTier]
    public async Task One_that_was_running_writes_no_secret_after_the_first_encrypted_one()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var keyless = await OpenAsync(address);
        Assert.Equal(WriteResult.Committed, await keyless.CommitAsync(Write("before", Secret)));
        await using var keyed = await OpenAsync(address, Key);

        await keyed.CommitAsync(Write("first", Secret));

        await Assert.ThrowsAsync<StoreOverloadedException>(() => keyless.CommitAsync(Write("after", Secret)));
    }

    [Fact]
    [SecondTier]
    public async Task A_silo_with_a_key_marks_the_store_of_an_earlier_release_without_writing_a_secret()
    {
        var address = await StoreOfEarlierReleaseAsync();
        await using var keyed = await OpenAsync(address, Key);
        await using var keyless = await OpenAsync(address);

        await Assert.ThrowsAsync<StoreOverloadedException>(() => keyless.CommitAsync(Write("after", Secret)));
    }

    [Fact]
    [SecondTier]
    public async Task One_that_has_met_an_encrypted_record_needs_no_mark()
    {
        await using var keyless = await OpenAsync(await StoreOfEarlierReleaseAsync());
        Assert.NotNull(await Record.ExceptionAsync(() => keyless.ReadAsync(OpenStore.Key("first"), Cancel)));

        await Assert.ThrowsAsync<StoreOverloadedException>(() => keyless.CommitAsync(Write("after", Secret)));
    }

    private async Task<string> StoreOfEarlierReleaseAsync()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using (var keyed = await OpenAsync(address, Key)) await keyed.CommitAsync(Write("first", Secret));
        await OpenStore.SqlAsync(address, Unmark);
        return address;
    }

    private IEnumerable<string> Warnings()
        => _logger.Collector.GetSnapshot().Where(log => log.Level == LogLevel.Warning).Select(log => log.Message);

    private static RecordWrite Write(string key, string state)
        => new() { Key = OpenStore.Key(key), Action = WriteAction.Insert, ExpectedVersion = 0, State = state };

    private Task<RecordStore> OpenFileAsync(params string[] keys) => OpenAsync(
        new SqliteDatabase(new SqliteStorageOptions { Path = Path.Combine(_folder.Path, "actors.db") }, TimeProvider.System), keys);

    private Task<RecordStore> OpenAsync(string address, params string[] keys)
        => OpenAsync(new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address }), keys);

    private async Task<RecordStore> OpenAsync(IRecordDatabase database, string[] keys, bool requiresKey = false)
    {
        var options = new RecordStoreOptions { SecretKeys = keys, IsProduction = requiresKey };
        var store = new RecordStore([database], options, TimeProvider.System, _logger);
        await store.MigrateAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        return store;
    }
}
