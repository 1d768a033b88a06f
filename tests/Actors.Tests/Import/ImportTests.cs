using Actors.Cli.Store.Import;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres;
using Actors.Tests.Cli;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Npgsql;

namespace Actors.Tests.Import;

/// <summary><c>actors store import</c>. ReleasedStoreTests continues leases, sagas and subscriptions after it.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(ImportTests))]
public sealed class ImportTests(SharedPostgres postgres) : IAsyncLifetime
{
    private static readonly RecordKey Kept = RecordKey.Create("saga/order", "käse {😀} \"'\\");
    private static readonly RecordKey Deleted = RecordKey.Create("lock", "deleted");

    private readonly StoreCopy _file = new(null);
    private StoreCopy _target = new(null);

    public async ValueTask InitializeAsync()
    {
        _target.Dispose();
        _target = await StoreCopy.EmptyAsync("postgres", postgres);
        await using var store = await OpenAsync(_file);
        await store.CommitAsync(Write(Deleted, WriteAction.Insert, 0) with { VersionStep = 7, Events = [new("created", "{}")] });
        await store.CommitAsync(Write(Deleted, WriteAction.Delete, 7));
        await store.PurgeAsync(TimeSpan.FromHours(-1), Cancel);
        await store.CommitAsync(Write(Kept, WriteAction.Insert, 0) with
        {
            State = """{"text":"tab\t\\.\r\n😀"}""",
            Status = "running",
            Tags = ["a,b", "\"q\"", "NULL", "ü"],
            Start = 1234,
            Place = new QueuePlace(DateTimeOffset.UnixEpoch.AddTicks(1230), "läne"),
            Due = DueChange.In(TimeSpan.FromHours(1)),
            Events = [new("first", "{}", "ada") { Metadata = """{"context":{"tenant":"é"}}""" }, new("second", "[1]")],
            Receipts = [new("request", Guid.NewGuid(), "reply", TimeSpan.FromHours(1))],
        });
    }

    public ValueTask DisposeAsync()
    {
        _file.Dispose();
        _target.Dispose();
        return ValueTask.CompletedTask;
    }

    internal static Task<ImportResult> ImportAsync(string path, string database, Action<StoreProgress>? onProgress = null)
        => StoreImport.RunAsync(path, new PostgresStorageOptions { ConnectionString = database }, new Observer(onProgress), Cancel);

    [Fact]
    public async Task Records_receipts_floors_and_cursors_are_as_before()
    {
        var before = await ReadAsync(_file);

        var result = await ImportAsync();

        var after = await ReadAsync(_target);
        Assert.Equal((1, 1, 2), (result.Records, result.Receipts, result.Events));
        Assert.Equivalent(before.Record, after.Record, strict: true);
        Assert.Equal((before.Receipt, before.Floor), (after.Receipt, after.Floor));
        Assert.Equal(before.Events, after.Events);
        Assert.Equal(["1234"], await _target.QueryAsync("select start from record"));
        Assert.Equal(4, (await _target.QueryAsync("select tag from record_tag")).Count);

        await using var store = await OpenAsync(_target);
        var queued = await store.Queue.ScanAsync(0, [new QueueScan(Kept.Kind, Limit: 5)], Cancel);
        Assert.Equal([new QueuedRecord(Kept.Key, DateTimeOffset.UnixEpoch.AddTicks(1230), "läne")], queued.Found[0]);
        await store.CommitAsync(Write(Kept, WriteAction.Update, 1) with { Events = [new("third", "{}")] });
        var rest = await store.ReadFeedAsync(FeedCursor.TryParse(before.Events[0].Cursor)!, new FeedFilter(), 10, Cancel);
        Assert.Equal([("second", 3), ("third", 4)], rest.Events.Select(read => (read.Event.Type, read.Event.Position.Row)));
    }

    [Fact]
    public async Task The_epoch_and_its_hold_are_kept_but_not_the_time_of_a_backup()
    {
        await using (var store = await OpenAsync(_file)) await store.RecoverAsync(TimeSpan.FromHours(1), above: null, Cancel);
        await _file.QueryAsync("insert into meta values ('backup_at', '2026-01-01T00:00:00Z'), ('restored', '1')");
        const string kept =
            "select key || '=' || value from meta where key in ('id', 'feed_floor', 'epoch', 'hold', 'restored') order by 1";
        var before = await _file.QueryAsync(kept);

        await ImportAsync();

        Assert.Equal(5, before.Count);
        Assert.Equal(before, await _target.QueryAsync(kept));
        Assert.Equal(["7"], await _target.QueryAsync("select value from meta where key in ('schema', 'backup_at', 'members')"));
    }

    [Fact]
    public async Task A_lease_from_before_a_recovery_of_the_file_passes_no_fence()
    {
        await using (var store = await OpenAsync(_file))
        {
            var grant = Write(RecordKey.Create("lock", "a"), WriteAction.Insert, 0) with { State = """{"holders":[{"token":1}]}""" };
            await store.CommitAsync(grant);
            await store.RecoverAsync(hold: null, above: null, Cancel);
        }

        await ImportAsync();

        var refused = await Assert.ThrowsAsync<PostgresException>(() => _target.QueryAsync("select check_fence('a', 1)"));
        Assert.Equal(FenceFunction.StaleToken, refused.SqlState);
    }

    [Fact]
    public async Task A_role_that_owns_only_the_schema_can_import()
    {
        var role = $"importer_{Guid.NewGuid():N}";
        await _target.QueryAsync(
            $"create role {role} login; create schema actors authorization {role}; "
            + "revoke execute on function pg_control_system from public");

        var result = await ImportAsync(_file.SqlitePath, $"{_target.Postgres};Username={role}");

        Assert.Equal(1, result.Records);
        Assert.Equal([Kept.Key], await _target.QueryAsync("select key from record"));
    }

    [Fact]
    public async Task No_node_opens_the_file_afterwards_and_no_other_database_gets_it()
    {
        using var other = await StoreCopy.EmptyAsync("postgres", postgres);
        await ImportAsync();

        var node = await Assert.ThrowsAsync<ActorsSetupException>(() => OpenAsync(_file));
        var again = await Assert.ThrowsAsync<StoreTaskException>(() => ImportAsync(_file.SqlitePath, other.Postgres!));

        Assert.Contains("is retired: its data was imported into PostgreSQL at 127.0.0.1", node.Message, StringComparison.Ordinal);
        Assert.Contains("was already imported", again.Message, StringComparison.Ordinal);
        Assert.Equal(["1000000"], await _file.QueryAsync("select value from meta where key = 'schema'"));
        Assert.Null(ForgottenFileCheck.FindRecords(_file.SqlitePath));
    }

    [Theory]
    [InlineData("Checking the file", true, false)]
    [InlineData("Copying events", true, false)]
    [InlineData("Retiring the file", true, false)]
    [InlineData("Committing", false, false)]
    [InlineData("Finishing", false, true)]
    public async Task An_interrupted_import_leaves_at_most_one_copy_and_can_be_repeated(string step, bool fileOpens, bool targetHasStore)
    {
        var before = await ReadAsync(_file);

        await InterruptAsync(step);

        Assert.Equal((fileOpens, targetHasStore), (await Record.ExceptionAsync(() => ReadAsync(_file)) is null, await HasStoreAsync()));
        Assert.Equal(!fileOpens, Record.Exception(() => ForgottenFileCheck.FindRecords(_file.SqlitePath)) is ActorsSetupException);
        await ImportAsync();
        await ImportAsync();
        Assert.Equal(before.Events, (await ReadAsync(_target)).Events);
    }

    [Fact]
    public async Task An_interrupted_import_of_a_file_without_the_queue_can_be_repeated()
    {
        await InterruptAsync("Committing");
        await _file.QueryAsync(
            "drop index record_ready; drop index record_lane; alter table record drop ready_at; alter table record drop lane");

        await ImportAsync();

        Assert.Equal([Kept.Key], await _target.QueryAsync("select key from record where ready_at is null and lane is null"));
    }

    [Fact]
    public async Task A_file_whose_import_may_be_committed_goes_to_no_other_database()
    {
        using var other = await StoreCopy.EmptyAsync("postgres", postgres);
        await InterruptAsync("Finishing");

        var refused = await Assert.ThrowsAsync<StoreTaskException>(() => ImportAsync(_file.SqlitePath, other.Postgres!));

        Assert.Contains("cannot be imported into another one", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Copying events", false)]
    [InlineData("Committing", true)]
    public async Task A_lost_connection_is_reported_and_the_import_can_be_repeated(string step, bool isRetired)
    {
        const string end = "select pg_terminate_backend(pid, 5000) from pg_stat_activity "
            + "where datname = current_database() and pid <> pg_backend_pid()";
        var failed = await Assert.ThrowsAsync<StoreTaskException>(() => ImportAsync(_file.SqlitePath, _target.Postgres!, progress =>
        {
            if (progress.Step == step) Task.Run(() => _target.QueryAsync(end)).Wait(Eventually.DefaultTimeout);
        }));

        Assert.Equal(StoreTaskFault.Unavailable, failed.Fault);
        Assert.Equal(isRetired, failed.Message.Contains("Run this command again", StringComparison.Ordinal));
        Assert.Equal(1, (await ImportAsync()).Records);
    }

    [Theory]
    [InlineData("raise exception 'no space' using errcode = 'disk_full';", "disk is full")]
    [InlineData("new.by = 'eve'; return new;", "differ from those in the file")]
    public async Task A_database_that_refuses_or_changes_a_row_gets_nothing(string body, string fault)
    {
        await _target.QueryAsync($"""
            create function public.on_row() returns trigger language plpgsql as $$ begin {body} end $$;
            create function public.on_index() returns event_trigger language plpgsql as $$ begin
                create or replace trigger on_row before insert on actors.event for each row execute function public.on_row(); end $$;
            create event trigger on_index on ddl_command_end when tag in ('ALTER TABLE') execute function public.on_index()
            """);

        await AssertRefusedAsync(fault);
    }

    [Theory]
    [InlineData("update record set state = 'a' || char(0) || 'b'", "column 'state' of the record 'käse")]
    [InlineData("update event set data = cast(x'ff' as text)", "It is not UTF-8")]
    [InlineData("""update record set tags = '["a\u0000"]'""", "NUL")]
    [InlineData("update record set version = 'seven'", "wrong type")]
    [InlineData("update receipt set body_hash = x'01'", "of the receipt with the id")]
    public async Task A_value_that_PostgreSQL_cannot_store_is_named(string change, string fault)
    {
        await _file.QueryAsync(change);

        await AssertRefusedAsync(fault);
    }

    [Fact]
    public async Task A_target_with_a_store_is_left_as_it_is()
    {
        await _target.MigrateAsync();

        var refused = await Assert.ThrowsAsync<StoreTaskException>(ImportAsync);

        Assert.Equal(StoreTaskFault.Conflict, refused.Fault);
        Assert.Contains("is not empty", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await _target.QueryAsync("select key from record"));
        await _file.MigrateAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_file_in_use_is_refused_under_any_name(bool isLink)
    {
        Requires.Posix();
        await using var node = await OpenAsync(_file);
        var path = isLink ? File.CreateSymbolicLink($"{_file.SqlitePath}.link", _file.SqlitePath).FullName : _file.SqlitePath;

        var refused = await Assert.ThrowsAsync<StoreTaskException>(() => ImportAsync(path, _target.Postgres!));

        Assert.Contains("is in use", refused.Message, StringComparison.Ordinal);
        Assert.Equal(WriteResult.Committed, await node.CommitAsync(Write(Kept, WriteAction.Update, 1)));
    }

    [Theory]
    [InlineData("empty", "is not a store")]
    [InlineData("text", "is not a store")]
    [InlineData("foreign", "is not a store")]
    [InlineData("truncated", "damaged")]
    public async Task A_file_that_is_no_store_is_left_as_it_is(string what, string fault)
    {
        if (what == "foreign") await _file.QueryAsync("pragma journal_mode = delete; drop table record");
        var bytes = await File.ReadAllBytesAsync(_file.SqlitePath, Cancel);
        bytes = what switch { "empty" => [], "text" => [.. "Host=db"u8], "truncated" => bytes[..(bytes.Length / 2)], _ => bytes };
        await File.WriteAllBytesAsync(_file.SqlitePath, bytes, Cancel);

        var refused = await Assert.ThrowsAsync<StoreTaskException>(ImportAsync);

        Assert.Contains(fault, refused.Message, StringComparison.Ordinal);
        Assert.Equal(bytes, await File.ReadAllBytesAsync(_file.SqlitePath, Cancel));
        Assert.False(await HasStoreAsync());
    }

    [Fact]
    public async Task A_silo_that_creates_a_store_beside_the_file_warns_and_the_command_imports_it()
    {
        using var other = await StoreCopy.EmptyAsync("postgres", postgres);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Data"] = Path.GetDirectoryName(_file.SqlitePath)!,
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = other.Postgres!,
        };
        using var logs = new FakeLoggerProvider();
        var node = await ShopNode.StartAsync(settings, services => services.AddSingleton<ILoggerProvider>(logs));
        await node.DisposeAsync();
        var warnings = logs.Collector.GetSnapshot().Where(line => line.Level == LogLevel.Warning);
        Assert.Contains(warnings, line => line.Message.Contains("run 'actors store import'", StringComparison.Ordinal));

        using var script = new Script();
        var output = await script.RunAsync(node.Http.BaseAddress!, $"""
            folder='{Path.GetDirectoryName(_file.SqlitePath)}' database='{_target.Postgres}'
            actors store import missing.db --database "$database"; echo "exit $?"
            actors store import "$folder" --database "$database" --database "$database"; echo "exit $?"
            actors store import "$folder" --database "$database" --output json; echo "exit $?"
            """);

        Assert.Matches("(?s)There is no file.*exit 3.*exactly one database.*exit 2.*Copying records.*\"records\": ?1.*exit 0", output);
    }

    private static RecordWrite Write(RecordKey key, WriteAction action, long version)
        => new() { Key = key, Action = action, ExpectedVersion = version, State = action == WriteAction.Delete ? "" : "{}" };

    private static async Task<RecordStore> OpenAsync(StoreCopy copy)
    {
        var store = new RecordStore([copy.CreateDatabase()], new RecordStoreOptions(), TimeProvider.System);
        try
        {
            await store.MigrateAsync(Cancel);
            return store;
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    private static async Task<Content> ReadAsync(StoreCopy copy)
    {
        await using var store = await OpenAsync(copy);
        var feed = await store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(), 10, Cancel);
        return new Content(
            (await store.ReadAsync(Kept, Cancel)).Record!,
            (await store.ReadReceiptAsync(Kept, "request", Cancel)).Receipt!,
            (await store.ReadAsync(Deleted, Cancel)).Floor,
            [.. feed.Events.Select(read => (read.Event, read.Cursor.ToString()))]);
    }

    private Task<ImportResult> ImportAsync() => ImportAsync(_file.SqlitePath, _target.Postgres!);

    private async Task InterruptAsync(string step) => await Assert.ThrowsAsync<OperationCanceledException>(
        () => ImportAsync(_file.SqlitePath, _target.Postgres!, progress =>
        {
            if (progress.Step == step) throw new OperationCanceledException();
        }));

    private async Task<bool> HasStoreAsync() => (await _target.QueryAsync("select 1 from pg_class where relname = 'record'")).Count > 0;

    private async Task AssertRefusedAsync(string fault)
    {
        var refused = await Assert.ThrowsAsync<StoreTaskException>(ImportAsync);
        Assert.True(refused.Message.Contains(fault, StringComparison.Ordinal), refused.ToString());
        Assert.Empty(await _target.QueryAsync("select 1 from pg_namespace where nspname = 'actors'"));
        await _file.MigrateAsync();
    }

    private sealed record Content(StoredRecord Record, object Receipt, long Floor, List<(StoredEvent Event, string Cursor)> Events);

    private sealed class Observer(Action<StoreProgress>? onProgress) : IProgress<StoreProgress>
    {
        public void Report(StoreProgress value) => onProgress?.Invoke(value);
    }
}
