using Actors.Cli.Store;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres.Backups;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Backups;

/// <summary>The number of databases is that of PostgreSQL. 0 means SQLite.</summary>
public sealed class RestoreTests(SharedPostgres server)
{
    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_restore_overwrites_neither_its_source_nor_its_own_result(int databases)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        source.BackUp();
        await target.RestoreAsync(source.Folder);

        foreach (var place in new[] { source, target })
        {
            var before = await place.QueryAsync("select key || value from meta order by key");
            var refusal = await Assert.ThrowsAsync<StoreTaskException>(() => place.RestoreAsync(source.Folder));
            Assert.Contains("is not empty", refusal.Message);
            Assert.Equal(before, await place.QueryAsync("select key || value from meta order by key"));
        }
    }

    [Fact]
    public async Task The_log_of_a_deleted_SQLite_store_is_not_applied_to_the_restored_one()
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var target = await TestLocation.EmptyAsync(0, server);
        source.BackUp();
        File.WriteAllText($"{target.Databases[0].SqlitePath}-wal", "old");

        Assert.Contains("actors.db-wal' exists",
            (await Assert.ThrowsAsync<StoreTaskException>(() => target.RestoreAsync(source.Folder))).Message);
    }

    [Theory]
    [SecondTier]
    [InlineData(0, 1, "actors store import")]
    [InlineData(1, 0, "the target is SQLite")]
    [InlineData(2, 1, "The backup has 2 database(s), but the target has 1")]
    [InlineData(1, 2, "take the others out of the settings")]
    public async Task A_target_of_another_shape_is_refused(int databases, int targets, string cause)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(targets, server);
        source.BackUp();

        Assert.Contains(cause, (await Assert.ThrowsAsync<StoreTaskException>(() => target.RestoreAsync(source.Folder))).Message);
    }

    [Fact]
    [SecondTier]
    public async Task One_database_is_not_the_target_of_two()
    {
        using var source = await TestLocation.FilledAsync(2, server);
        using var target = await TestLocation.EmptyAsync(1, server);
        var twice = StoreLocation.Find(null, [target.Databases[0].Postgres!, target.Databases[0].Postgres!]);

        var refusal = await Assert.ThrowsAsync<StoreTaskException>(
            () => RestoreCommand.RunAsync(source.BackUp(), twice, new Recovery(), TestLocation.Silent));

        Assert.Contains("is given twice", refusal.Message);
    }

    [Fact]
    [SecondTier]
    public async Task A_restore_that_ended_after_one_of_two_databases_is_refused_by_silos_and_can_be_repeated()
    {
        using var source = await TestLocation.FilledAsync(2, server);
        using var target = await TestLocation.EmptyAsync(2, server);
        source.BackUp();
        source.BackUp("-later");
        await InterruptAsync(target, source.Folder, "Restoring database 2");

        var silo = await Assert.ThrowsAsync<ActorsSetupException>(target.OpenAsync);
        var mixed = await Assert.ThrowsAsync<StoreTaskException>(() => target.RestoreAsync($"{source.Folder}-later"));
        await target.RestoreAsync(source.Folder);

        Assert.Contains("unfinished restore", silo.Message);
        Assert.Contains("is not empty", mixed.Message);
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
    }

    [Theory]
    [InlineData(0, false)]
    [SecondTierData(2, false)]
    [SecondTierData(2, true)]
    public async Task A_restore_that_ended_before_its_recovery_is_completed_by_a_repeat_or_a_silo(int databases, bool bySilo)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);

        // As in a store of 0.2.0, only the restore's own mark shows that it was restored.
        if (databases > 0) await source.QueryAsync("delete from meta where key = 'stamp'");
        source.BackUp();
        await InterruptAsync(target, source.Folder, "Raising");

        if (bySilo) await (await target.OpenAsync()).DisposeAsync();
        else await target.RestoreAsync(source.Folder);

        Assert.Equal(target.Databases.Length, (await target.MetaAsync(MetaKeys.Epoch)).Count);
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
    }

    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_store_that_was_restored_by_other_tools_is_recovered_above_the_given_number(int databases)
    {
        const long above = 1L << 51;
        using var store = await TestLocation.FilledAsync(databases, server);

        await RestoredCommand.RunAsync(store.Location, new Recovery(Above: above), TestLocation.Silent);

        Assert.Equal(store.Databases.Select(_ => $"{above}"), await store.MetaAsync(MetaKeys.Epoch));
    }

    [Fact]
    [SecondTier]
    public async Task A_role_with_a_password_that_owns_only_its_schema_restores_and_backs_up()
    {
        const string password = "it's a p@ss:word";
        using var source = await TestLocation.FilledAsync(1, server);
        source.BackUp();
        await using var other = await PostgresServer.TryStartAsync(Cancel);
        await other!.ExecuteAsync("create role app login password 'it''s a p@ss:word'; create schema actors authorization app", Cancel);
        await other.AskForPasswordAsync("app", Cancel);
        var address = $"postgres://app:{Uri.EscapeDataString(password)}@127.0.0.1:{other.Port}/postgres";
        var wrong = address.Replace("word", "wort", StringComparison.Ordinal);
        await Eventually.HoldsAsync(() => Record.Exception(() => PostgresLink.Open(wrong).Dispose()) is not null);

        await RestoreCommand.RunAsync(Backup.Open(source.Folder), StoreLocation.Find(null, [address]), new Recovery(), TestLocation.Silent);
        var again = BackupCommand.Run(StoreLocation.Find(null, [address]), $"{source.Folder}-again", TestLocation.Silent);
        var refusal = Assert.Throws<StoreTaskException>(() => PostgresLink.Open(wrong));

        Assert.Equal(40, (long)again.Summarize()["records"]!);
        Assert.Equal(StoreTaskFault.NotAllowed, refusal.Fault);
        Assert.DoesNotContain("p@ss", refusal.Message + File.ReadAllText(Path.Combine($"{source.Folder}-again", BackupManifest.FileName)));
    }

    private static Task<OperationCanceledException> InterruptAsync(TestLocation target, string folder, string before)
        => Assert.ThrowsAsync<OperationCanceledException>(() => target.RestoreAsync(folder, new TestLocation.Steps(step =>
        {
            if (step.StartsWith(before, StringComparison.Ordinal)) throw new OperationCanceledException();
        })));
}
