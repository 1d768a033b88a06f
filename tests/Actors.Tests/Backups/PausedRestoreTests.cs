using System.Globalization;
using Actors.Cli.Store;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Backups;

/// <summary>The mark of a pause in the databases. Their number is that of PostgreSQL. 0 means SQLite.</summary>
public sealed class PausedRestoreTests(SharedPostgres server)
{
    private static readonly Recovery Paused = new(TimeSpan.Zero);

    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_restore_that_ends_at_any_step_leaves_a_store_that_is_refused_or_paused(int databases)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        source.BackUp();
        string[] steps = databases == 0 ? ["Restoring", "Raising"] : ["Restoring database 1", "Restoring database 2", "Raising"];

        foreach (var step in steps)
        {
            var killing = new TestLocation.Steps(begun =>
            {
                if (begun.StartsWith(step, StringComparison.Ordinal)) throw new OperationCanceledException();
            });
            await Assert.ThrowsAsync<OperationCanceledException>(() => RestoreAsync(source, target, killing));
            var isOpen = databases > 0 && step == "Raising";
            if (!isOpen) Assert.Contains("unfinished restore", (await Assert.ThrowsAsync<ActorsSetupException>(target.OpenAsync)).Message);
        }

        // On PostgreSQL, the silo completes the recovery.
        if (databases == 0) await RestoreAsync(source, target, TestLocation.Silent);
        await using var silo = await target.OpenAsync();
        var status = await silo.DescribeAsync(Cancel);
        Assert.True(status is { IsPaused: true, Epoch: > 0 });
    }

    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_pause_outlasts_its_hold_another_recovery_and_a_backup_and_release_0_3_cannot_read_it(int databases)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        await RestoredCommand.RunAsync(source.Location, Paused, TestLocation.Silent);
        await using (var silo = await source.OpenAsync())
        {
            await silo.FirstMember.EndHoldAsync(await silo.RecoverAsync(TimeSpan.Zero, above: null, Cancel), Cancel);
        }

        source.BackUp();
        await target.RestoreAsync(source.Folder);

        var holds = await target.MetaAsync(MetaKeys.Hold);
        Assert.Equal(target.Databases.Length, holds.Count);
        Assert.All(holds, hold => Assert.Contains(
            "actors store resume", Assert.Throws<FormatException>(() => double.Parse(hold, CultureInfo.InvariantCulture)).Message));
    }

    [Fact]
    [SecondTier]
    public async Task Running_silos_see_a_pause_and_its_end_also_if_the_first_resumption_ends_halfway()
    {
        using var place = await TestLocation.FilledAsync(2, server);
        await using var one = await place.OpenAsync();
        await using var other = await place.OpenAsync();
        await place.QueryAsync("update record set due_at = now() - interval '1 second' * length(key)");
        var epoch = await RestoredCommand.RunAsync(place.Location, Paused, TestLocation.Silent);
        await Task.WhenAll(other.ScanDue(SlotRange.All, 1, Cancel));
        Assert.Equal(StoreRecovery.Endless, other.HoldLeft(epoch: 0));

        var pause = new StorePause(one);
        var due = Assert.Single(await pause.CountDueAsync(Cancel));
        Assert.Equal(("note", 40, DueGroup.FirstMax), (due.Kind, due.Count, due.First.Count(record => record.Key.Key.Length == 4)));

        await one.FirstMember.ResumeAsync(epoch, Cancel);
        Assert.True((await other.DescribeAsync(Cancel)).IsPaused);
        Assert.True(await pause.ResumeAsync(Cancel));
        await Eventually.HoldsAsync(() => other.HoldLeft(epoch) == TimeSpan.Zero);
        Assert.False(await pause.ResumeAsync(Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task A_resumption_changes_nothing_while_a_database_does_not_answer()
    {
        using var place = await TestLocation.FilledAsync(2, server);
        await RestoredCommand.RunAsync(place.Location, Paused, TestLocation.Silent);
        await using var silo = await place.OpenAsync();
        await place.Databases[1].QueryAsync("alter table meta rename to gone");

        var refusal = await Assert.ThrowsAsync<MemberUnavailableException>(() => new StorePause(silo).ResumeAsync(Cancel));

        Assert.Contains(silo.Map.MemberIds[1], refusal.Message);
        Assert.Contains("paused", Assert.Single(await place.Databases[0].QueryAsync("select value from meta where key = 'hold'")));
    }

    [Fact]
    [SecondTier]
    public async Task A_resumption_is_repeated_if_a_recovery_has_overtaken_it()
    {
        using var place = await TestLocation.FilledAsync(1, server);

        // The silo would remove a hold of no time, perhaps before the test has read it.
        await RestoredCommand.RunAsync(place.Location, new Recovery(TimeSpan.FromMinutes(10)), TestLocation.Silent);
        await using var silo = await place.OpenAsync();

        // The first change finds no row, as in another epoch.
        await place.QueryAsync("""
            create sequence tries;
            create function skip() returns trigger language plpgsql
                as $$ begin return case when nextval('actors.tries') > 1 then new end; end $$;
            create trigger skip before update on meta for each row when (old.key = 'hold') execute function skip()
            """);

        Assert.True(await new StorePause(silo).ResumeAsync(Cancel));

        Assert.DoesNotContain("paused", Assert.Single(await place.MetaAsync(MetaKeys.Hold)));
    }

    [Fact]
    [SecondTier]
    public async Task A_spare_is_not_paused()
    {
        await using var store = await GrowingStore.CreateAsync(server);

        await RestoredCommand.RunAsync(StoreLocation.Find(null, store.Addresses), Paused, TestLocation.Silent);

        const string marks = "select count(*) from actors.meta where value like '%paused%'";
        Assert.Equal(["1", "0"], await Task.WhenAll(store.Addresses.Select(address => OpenStore.SqlAsync(address, marks))));
    }

    private static Task<long> RestoreAsync(TestLocation source, TestLocation target, IProgress<StoreProgress> progress)
        => RestoreCommand.RunAsync(Backup.Open(source.Folder), target.Location, Paused, progress);
}
