using System.Data;
using Actors.Storage;
using Npgsql;

namespace Actors.Tests.Storage;

/// <summary><c>check_fence</c> in a store with several databases.</summary>
[SecondTier]
public sealed class MovedFenceTests(SharedPostgres postgres)
{
    private static readonly string[] Names = [.. Enumerable.Range(0, 20).Select(n => $"report{n}")];

    [Fact]
    public async Task Locks_stay_beside_the_users_tables_when_a_database_is_added()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        foreach (var name in Names) await GrantAsync(store, name);

        await store.RunAsync(PlanAction.Add, 1);

        foreach (var name in Names) Assert.Null(await CheckAsync(store, 0, name));
        Assert.Equal("AC001", (await CheckAsync(store, 0, Names[0], token: 2))?.SqlState);
        Assert.Equal("AC001", (await CheckAsync(store, 0, "never"))?.SqlState);
        Assert.Contains(store.Ids[0], (await CheckAsync(store, 1, Names[0]))?.MessageText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_store_that_was_created_on_two_databases_names_the_right_one_and_can_gather_its_locks()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, founders: 2, spares: 0);
        foreach (var name in Names) await GrantAsync(store, name);
        foreach (var name in Names)
        {
            var owner = Slots.Of(name) / 512;
            var elsewhere = await CheckAsync(store, 1 - owner, name);
            Assert.Null(await CheckAsync(store, owner, name));
            Assert.Equal("AC001", (await CheckAsync(store, owner, name, token: 2))?.SqlState);
            Assert.Equal("AC002", elsewhere?.SqlState);
            Assert.Contains(store.Ids[owner], elsewhere!.MessageText, StringComparison.Ordinal);
        }

        await store.RunAsync(PlanAction.Add, 0, LockMoves.All);

        foreach (var name in Names) Assert.Null(await CheckAsync(store, 0, name));
    }

    [Fact]
    public async Task A_lock_does_not_move_under_an_open_fence_and_its_copy_or_an_older_snapshot_confirms_nothing()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, founders: 2, spares: 0);
        var name = GrowingStore.MovedFirst("lock").First();
        await GrantAsync(store, name);
        await store.PlanAsync(PlanAction.Add, 0, LockMoves.All);
        await store.StepToAsync(MoveStage.Given);
        Assert.Equal("1", await store.SqlAsync(0, "select count(*) from actors.record"));
        Assert.Equal("AC002", (await CheckAsync(store, 0, name))?.SqlState);

        await using var user = new NpgsqlConnection(store.Addresses[1] + ";Pooling=false");
        await user.OpenAsync(Cancel);
        await using var fence = new NpgsqlCommand($"select actors.check_fence('{name}', 1)", user);
        await using (await user.BeginTransactionAsync(Cancel))
        {
            await fence.ExecuteNonQueryAsync(Cancel);
            await Assert.ThrowsAsync<GrowthRefusedException>(store.StepAsync);
            Assert.Null((await store.ViewAsync())[store.Ids[1]].Layout.Move);
        }

        await store.StepToAsync(MoveStage.Given);
        await using var older = await user.BeginTransactionAsync(IsolationLevel.RepeatableRead, Cancel);
        await using (var snapshot = new NpgsqlCommand("select 1", user)) await snapshot.ExecuteNonQueryAsync(Cancel);
        await store.StepUntilAsync((view, _) => view.Home.Layout.Holds(RecordKey.Create("lock", name)));

        var failure = await Assert.ThrowsAsync<PostgresException>(() => fence.ExecuteNonQueryAsync(Cancel));
        Assert.Equal(PostgresErrorCodes.SerializationFailure, failure.SqlState);
        Assert.Null(await CheckAsync(store, 0, name));
    }

    [Fact]
    public async Task A_role_does_not_move_under_an_open_fence_and_only_its_owner_confirms_a_term()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var name = GrowingStore.MovedFirst("role").First();
        await GrantAsync(store, name, "role");
        await store.PlanAsync(PlanAction.Add, 1);

        await using var user = new NpgsqlConnection(store.Addresses[0] + ";Pooling=false");
        await user.OpenAsync(Cancel);
        await using var fence = new NpgsqlCommand($"select actors.check_fence('{name}', 1)", user);
        await store.StepUntilAsync((view, _) => view[store.Ids[0]].Layout.Move is { Stage: MoveStage.Paused });
        await using (await user.BeginTransactionAsync(Cancel))
        {
            await fence.ExecuteNonQueryAsync(Cancel);
            await Assert.ThrowsAsync<GrowthRefusedException>(() => store.StepUntilAsync((view, _) => !IsAtHome(view)));
        }

        Assert.Equal("AC002", (await CheckAsync(store, 1, name))?.SqlState);
        await using var older = await user.BeginTransactionAsync(IsolationLevel.RepeatableRead, Cancel);
        await using (var snapshot = new NpgsqlCommand("select 1", user)) await snapshot.ExecuteNonQueryAsync(Cancel);
        await store.StepUntilAsync((view, _) => view[store.Ids[1]].Layout.Holds(RecordKey.Create("role", name)));

        var failure = await Assert.ThrowsAsync<PostgresException>(() => fence.ExecuteNonQueryAsync(Cancel));
        Assert.Equal(PostgresErrorCodes.SerializationFailure, failure.SqlState);
        Assert.Equal("AC002", (await CheckAsync(store, 0, name))?.SqlState);
        Assert.Null(await CheckAsync(store, 1, name));

        bool IsAtHome(StoreView view) => view[store.Ids[0]].Layout.Holds(RecordKey.Create("role", name));
    }

    private static async Task GrantAsync(GrowingStore store, string name, string kind = "lock") => Assert.Equal(
        WriteResult.Committed,
        await store.Silo.Store.CommitAsync(new RecordWrite
        {
            Key = RecordKey.Create(kind, name),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = kind == "lock" ? """{"holders":[{"token":1}],"lastToken":1}""" : """{"leaders":[{"lease":{"token":1}}]}""",
        }));

    private static async Task<PostgresException?> CheckAsync(GrowingStore store, int database, string name, long token = 1)
        => (PostgresException?)await Record.ExceptionAsync(() => store.SqlAsync(database, $"select actors.check_fence('{name}', {token})"));
}
