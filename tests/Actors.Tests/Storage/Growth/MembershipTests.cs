using Actors.Hosting;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>Databases join and leave a store only when nothing is lost by that.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(MembershipTests))]
public sealed class MembershipTests(SharedPostgres postgres)
{
    [Fact]
    public async Task A_spare_and_a_dry_run_change_nothing()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var summary = await store.Growth.PlanAsync(new PlanRequest(PlanAction.Add, store.Ids[1]) { IsDryRun = true }, Cancel);

        Assert.Equal(("512-1023", "", true), (summary.Moves.Single().Slots, summary.Moves.Single().LockSlots, summary.Seals));
        Assert.Equal([DatabaseRole.Member, DatabaseRole.Spare], await RolesAsync(store.Silo));
        Assert.Equal("7", await store.SqlAsync(0, "select string_agg(value, '') from actors.meta where key in ('schema', 'layout')"));
        await using var without = await OnPostgresAsync(store.Addresses[0]);
        Assert.Equal(1, await without.WriteAsync(KeyIn(1)));
    }

    [Fact]
    public async Task Requests_that_cannot_be_carried_out_name_their_obstacle()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        await RefusedAsync("last one with slots", () => store.PlanAsync(PlanAction.Drain, 0));
        await RefusedAsync("is no member", () => store.PlanAsync(PlanAction.Drain, 1));
        await RefusedAsync("has 1024 slots", () => store.Growth.RemoveAsync(store.Ids[0], Cancel));
        await RefusedAsync("Unknown database 'x'", () => store.Growth.PlanAsync(new PlanRequest(PlanAction.Add, "x"), Cancel));
        await RefusedAsync("Unknown database ''", () => store.Growth.RemoveAsync("", Cancel));
        Assert.False(await store.Growth.CancelAsync(Cancel));

        await store.PlanAsync(PlanAction.Add, 1);
        await store.PlanAsync(PlanAction.Add, 1);
        await RefusedAsync("one plan at a time", () => store.PlanAsync(PlanAction.Add, 2));
        Assert.Null(await store.Growth.FindRestAsync(Cancel));
    }

    [Fact]
    public async Task Of_two_plans_at_once_one_is_stored()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        var other = await store.StartSiloAsync();

        var faults = await Task.WhenAll(
            Record.ExceptionAsync(() => store.PlanAsync(PlanAction.Add, 1)).AsTask(),
            Record.ExceptionAsync(() => other.Store.Growth.PlanAsync(new PlanRequest(PlanAction.Add, store.Ids[2]), Cancel)).AsTask());

        Assert.IsType<GrowthRefusedException>(Assert.Single(faults, fault => fault is not null));
        await store.FinishAsync();
        Assert.Equal(2, (await store.ViewAsync()).Members.Count);
    }

    [Fact]
    public async Task A_cancelled_plan_keeps_what_has_moved_and_drops_the_copy()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await Task.WhenAll(Enumerable.Range(0, 200).Select(n => store.Silo.WriteAsync($"k{n}")));
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((view, step) => step is MoveStep.Complete && !view[store.Ids[1]].Layout.Held.IsEmpty);

        Assert.True(await store.Growth.CancelAsync(Cancel));
        await store.FinishAsync();

        Assert.Equal(["0-511,576-1023", "512-575"], (await store.Silo.Port.DescribeAsync(Cancel)).Databases.Select(one => one.Slots));
        Assert.Equal("0", await store.SqlAsync(1, "select count(*) from actors.record where slot > 575"));
        Assert.Equal(200, await store.Silo.Store.CountAsync(new RecordQuery { Kind = "entity/thing" }, Cancel));
    }

    [Fact]
    public async Task A_grown_store_starts_in_any_order_but_only_whole()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.RunAsync(PlanAction.Add, 1);
        await store.Silo.WriteAsync(KeyIn(1));
        var (empty, foreign) = (await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel));
        await (await OnPostgresAsync(foreign)).DisposeAsync();

        await using (var reversed = await OnPostgresAsync(store.Addresses[1], store.Addresses[0]))
        {
            Assert.Equal(2, await reversed.WriteAsync(KeyIn(1)));
            Assert.Equal(store.Silo.Store.SharedIds, reversed.Store.SharedIds);
        }

        await StopsAsync($"has the database {store.Ids[1]}", store.Addresses[0]);
        await StopsAsync("is empty, but", store.Addresses[0], empty);
        await StopsAsync("belongs to another store", [.. store.Addresses, foreign]);
        await StopsAsync("belongs to another store", foreign, store.Addresses[1]);
        Assert.Equal("False", await SqlAsync(empty, "select to_regnamespace('actors') is not null"));
    }

    [Fact]
    public async Task A_member_that_is_down_at_the_start_is_found_when_it_answers()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.RunAsync(PlanAction.Add, 1);
        var cursor = await store.Silo.Store.FeedEndAsync(Cancel);
        await using var away = new TcpProxy(LoopbackPorts.Next());
        await using var silo = await OnPostgresAsync(Through(store.Addresses[1], away.Port), store.Addresses[0]);

        Assert.Equal(1, await silo.WriteAsync(KeyIn(0)));
        await Assert.ThrowsAsync<StoreOverloadedException>(() => silo.WriteAsync(KeyIn(1)));
        await Assert.ThrowsAsync<StoreOverloadedException>(() => silo.ReadFeedAsync(cursor));

        away.LeadTo(new NpgsqlConnectionStringBuilder(store.Addresses[1]).Port);
        Assert.Equal(1, await silo.WriteSoonAsync(KeyIn(1)));
    }

    [Fact]
    public async Task A_target_that_dies_before_its_first_move_stops_no_reader_and_can_be_removed()
    {
        // Dropping a database waits for a checkpoint, which on the shared server flushes the files of hundreds of databases.
        await using var ownServer = new SharedPostgres();
        await using var store = await GrowingStore.CreateAsync(ownServer);
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepToAsync(MoveStage.Given);
        await store.SqlAsync(0, $"drop database {new NpgsqlConnectionStringBuilder(store.Addresses[1]).Database} with (force)");

        var cursor = await store.Silo.Store.FeedEndAsync(Cancel);
        await store.Silo.WriteAsync(KeyIn(0), "meanwhile");
        Assert.Equal(["meanwhile"], await store.Silo.EventsAfterAsync(cursor));
        await RefusedAsync("actors store cancel", () => store.Growth.RemoveAsync(store.Ids[1], Cancel));
        await store.Growth.CancelAsync(Cancel);
        await store.Growth.RemoveAsync(store.Ids[1], Cancel);
        await store.FinishAsync();

        await using var alone = await OnPostgresAsync(store.Addresses[0]);
        await alone.WriteAsync(GrowingStore.MovedFirst().First(), "later");
        Assert.Equal(["meanwhile", "later"], await alone.EventsAfterAsync(cursor));
    }

    [Fact]
    public async Task The_first_database_leaves_after_its_events_and_cursors_notice_what_they_have_missed()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var early = await store.Silo.Store.FeedEndAsync(Cancel);
        await store.Silo.WriteAsync(KeyIn(0), "old");
        var current = await store.Silo.Store.FeedEndAsync(Cancel);
        await store.RunAsync(PlanAction.Add, 1);
        await store.RunAsync(PlanAction.Drain, 0);
        await RefusedAsync("has locks", () => store.Growth.RemoveAsync(store.Ids[0], Cancel));
        await store.RunAsync(PlanAction.Drain, 0, LockMoves.WithSlots);
        await RefusedAsync("still has events", () => store.Growth.RemoveAsync(store.Ids[0], Cancel));
        await store.Silo.Store.PurgeAsync(TimeSpan.Zero, Cancel);

        await store.Growth.RemoveAsync(store.Ids[0], Cancel);
        await store.Growth.RemoveAsync(store.Ids[0], Cancel);

        Assert.Equal([DatabaseRole.Removed, DatabaseRole.Member], await RolesAsync(store.Silo));
        await RefusedAsync("cannot return", () => store.PlanAsync(PlanAction.Add, 0));
        await using var alone = await OnPostgresAsync(store.Addresses[1]);
        Assert.Equal(2, await alone.WriteAsync(KeyIn(0), "new"));
        Assert.Equal(["new"], await alone.EventsAfterAsync(current));
        Assert.Equal(["new"], await alone.EventsAfterAsync(FeedCursor.Start));
        Assert.True((await alone.ReadFeedAsync(early)).Gone);

        // This cursor does not name the added database.
        await alone.Store.PurgeAsync(TimeSpan.Zero, Cancel);
        Assert.True((await alone.ReadFeedAsync(current)).Gone);
    }

    [Fact]
    public async Task A_spare_joins_a_recovered_store_without_another_hold()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var epoch = await store.Silo.Store.RecoverAsync(TimeSpan.Zero, above: null, Cancel);
        await Eventually.HoldsAsync(async () => !(await store.ViewAsync()).Home.Epoch.IsHeld);

        await store.RunAsync(PlanAction.Add, 1);

        Assert.Equal((epoch, TimeSpan.Zero), (store.Silo.EpochOf(KeyIn(1)), store.Silo.HoldLeft(KeyIn(1))));
        Assert.Equal(epoch + 1, await store.Silo.WriteAsync(KeyIn(1)));
    }

    [Fact]
    public async Task A_target_that_has_lost_its_copy_in_a_failover_gets_it_again()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((view, _) => view.Home.Layout.Move?.Stage == MoveStage.Given);
        await store.SqlAsync(1, "delete from actors.record");
        await store.Silo.Store.RecoverAsync(TimeSpan.Zero, above: null, Cancel);

        await store.FinishAsync();

        Assert.Equal(1, (await store.Silo.Store.ReadAsync(Key(key), Cancel)).Record?.Version);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_target_that_has_lost_its_opening_keeps_the_last_copy_and_opens_it_if_it_is_whole(bool isWhole)
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        await store.PlanAsync(PlanAction.Add, 1);
        var (early, _) = await store.StepUntilAsync((_, step) => isWhole ? step is MoveStep.Complete : step is MoveStep.Copy);
        await store.StepUntilAsync((_, step) => step is MoveStep.Begin);

        await FailOverAsync(store, 1, early);
        await store.StepUntilAsync((_, step) => step is null);

        Assert.Equal("1", await store.SqlAsync(1, "select count(*) from actors.record"));
        Assert.Equal(isWhole, (await store.ViewAsync()).IsAtRest);
        Assert.Equal(isWhole, (await store.Silo.Port.DescribeAsync(Cancel)).Fault is null);
    }

    [Fact]
    public async Task A_source_that_has_lost_the_beginning_of_a_move_begins_again()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.PlanAsync(PlanAction.Add, 1);
        var (early, _) = await store.StepUntilAsync((_, step) => step is MoveStep.Begin);
        await store.StepUntilAsync((_, step) => step is MoveStep.Copy);

        await FailOverAsync(store, 0, early);
        await store.FinishAsync();

        Assert.Equal(512, (await store.ViewAsync())[store.Ids[1]].Layout.Held.Count);
    }

    [Fact]
    public async Task A_role_that_cannot_alter_one_database_seals_none()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var role = $"guest_{Guid.NewGuid():N}";
        await store.SqlAsync(1, $"create role {role} login; grant usage on schema actors to {role}");
        await store.SqlAsync(1, $"grant all on all tables in schema actors to {role}");
        await using var guest = await GrowingStore.OpenAsync(store.Addresses[0], $"{store.Addresses[1]};Username={role}");

        await RefusedAsync($"does not own the tables of the database {store.Ids[1]}", () => guest.PlanAsync(PlanAction.Add, 1));

        Assert.Null(guest.Silo.Store.Map.Roster);
    }

    [Fact]
    public async Task A_repeated_request_without_a_pause_keeps_that_of_the_plan()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.PlanAsync(PlanAction.Add, 1);

        await store.Growth.PlanAsync(new PlanRequest(PlanAction.Add, store.Ids[1]) { KeepsPause = true }, Cancel);

        Assert.Equal(PlanRequest.PauseHighest, (await store.ViewAsync()).Roster.Plan!.Request.PauseMax);
    }

    [Fact]
    public async Task Slots_with_two_owners_are_reported_and_not_served()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.RunAsync(PlanAction.Add, 1);
        await store.SqlAsync(0, """update actors.meta set value = replace(value, '"held":"0-511', '"held":"0-600') where key = 'layout'""");
        var silo = await store.StartSiloAsync();

        Assert.StartsWith("The slots 512-600 have two databases", (await silo.Port.DescribeAsync(Cancel)).Fault, StringComparison.Ordinal);
        Assert.Equal(SlotMap.None, silo.Store.Map.ReaderOf(Key(GrowingStore.MovedFirst().First())));
        Assert.Equal(1, await silo.WriteAsync(KeyIn(0)));
    }

    /// <summary>Puts an earlier layout back. The silo takes that for a restore, and recovers the store.</summary>
    private static async Task FailOverAsync(GrowingStore store, int database, StoreView early)
    {
        var layout = early[store.Ids[database]].Layout;
        await store.SqlAsync(
            database,
            $"update actors.meta set value = case key when 'layout' then '{layout.ToText()}' else '{layout.Version}' end "
            + "where key in ('layout', 'layout_version')");
        await Eventually.HoldsAsync(async () => (await store.ViewAsync()).Members.All(member => member.Epoch.Number > 0));
    }

    private static async Task<IEnumerable<DatabaseRole>> RolesAsync(OpenStore silo)
        => (await silo.Port.DescribeAsync(Cancel)).Databases.Select(database => database.Role);

    private static async Task RefusedAsync(string cause, Func<Task> request)
        => Assert.Contains(cause, (await Assert.ThrowsAsync<GrowthRefusedException>(request)).Message, StringComparison.Ordinal);

    private static async Task StopsAsync(string cause, params string[] addresses)
    {
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => OnPostgresAsync(addresses));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }
}
