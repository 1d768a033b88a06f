using Actors.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

[SecondTier]
public sealed class LaggingStandbyTests(SharedPostgres postgres)
{
    [Fact]
    public async Task A_target_that_fails_over_to_a_standby_without_the_copy_gets_it_again()
    {
        var source = await postgres.CreateDatabaseAsync(Cancel);
        await (await OnPostgresAsync(source)).DisposeAsync();
        await using var target = await ServerCopies.StartAsync();
        await using var name = new TcpProxy(target.Port);
        await using var store = await GrowingStore.OpenAsync(source, Through(target.ConnectionString, name.Port));
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((_, step) => step is MoveStep.Begin);

        // A standby that has lost its connection.
        await using var standby = await target.CloneAsync(follows: false, Cancel);
        await standby.BecomeReplicaAsync(Cancel);
        await target.ExecuteAsync("select pg_create_physical_replication_slot('zone_b', true)", Cancel);

        var obstacle = await Assert.ThrowsAsync<GrowthRefusedException>(store.FinishAsync);
        Assert.Contains("zone_b", obstacle.Message, StringComparison.Ordinal);
        Assert.Equal("1", await store.SqlAsync(0, "select count(*) from actors.record"));
        Assert.Equal(2, await store.Silo.WriteSoonAsync(key));

        name.LeadTo(standby.Port);
        target.Kill();
        await standby.ExecuteAsync("select pg_promote()", Cancel);
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(ReopenAsync) is null);
        Assert.Equal(1, (await store.Silo.Store.ReadAsync(Key(key), Cancel)).Record?.Version);
        Assert.True(await store.Silo.WriteSoonAsync(key) > 2);

        Task ReopenAsync() => store.StepUntilAsync((view, _) => view.IsWhole && view[store.Ids[0]].Layout.Move is null);
    }

    [Fact]
    public async Task A_standby_without_a_slot_that_disconnects_is_awaited_until_the_plan_is_cancelled()
    {
        var source = await postgres.CreateDatabaseAsync(Cancel);
        await (await OnPostgresAsync(source)).DisposeAsync();
        await using var target = await ServerCopies.StartAsync();
        await using var standby = await target.CloneAsync(follows: true, Cancel);
        await using var store = await GrowingStore.OpenAsync(source, target.ConnectionString);
        const string streaming = "select count(*) from pg_stat_replication where state = 'streaming'";
        await Eventually.HoldsAsync(async () => await store.SqlAsync(1, streaming) == "1");
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((_, step) => step is MoveStep.Change { Awaits: not null });
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(store.StepAsync) is null);

        await standby.StopAsync(Cancel);
        target.Kill();
        await target.StartAsync(Cancel);

        var obstacle = await Eventually.ReadAsync(
            () => Record.ExceptionAsync(store.FinishAsync).AsTask(),
            found => found is null || found.Message.Contains("standbys", StringComparison.Ordinal));
        Assert.Contains("has disconnected", obstacle?.Message, StringComparison.Ordinal);

        await store.Growth.CancelAsync(Cancel);
        await store.FinishAsync();
    }
}
