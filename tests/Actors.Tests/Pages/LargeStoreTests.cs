using System.Globalization;
using Actors.Sagas;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Pages;

/// <summary>What lists read in a store with more sagas than can be sorted.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class LargeStoreTests(SharedPostgres postgres)
{
    private const int Sagas = 12_000;

    [Theory]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task Pages_and_the_overview_do_not_read_the_whole_store(string store)
    {
        await using var node = await ListedNode.StartAsync(store, postgres);
        await node.StoreAsync(Enumerable.Range(0, Sagas).Select(i => (
            IdOf(i),
            ListedNode.Saga(
                "a", i < 3 ? SagaStatus.Stuck : SagaStatus.Completed,
                ListedNode.Origin.AddSeconds(i), "common", $"n{i % 4000}"))));
        await Eventually.HoldsAsync(
            async () => (await node.Host.Http.GetAsync("/v1/sagas?order=started-last", Cancel)).IsSuccessStatusCode);

        Assert.Equal(Ids(Sagas - 1, Sagas - 2), await node.PageAsync("/v1/sagas?order=started-last&tag=common&limit=2"));
        Assert.Equal(Ids(0, 1, 2), await node.PageAsync("/v1/sagas?tag=common&status=stuck"));
        await AssertOverviewAsync(node);
        if (store != "postgres") return;

        await node.WhileStoppedAsync(async () =>
        {
            await node.Copy.QueryAsync("vacuum");
            await RowsReadAsync(node);
            await node.Copy.QueryAsync("select pg_stat_reset()");
        });
        Assert.Equal(Ids(0, 1), await node.PageAsync("/v1/sagas?tag=common&limit=2"));
        Assert.Equal(Ids(7, 4007, 8007), await node.PageAsync("/v1/sagas?tag=n7"));
        Assert.Equal(Ids(Sagas - 1, Sagas - 2), await node.PageAsync("/v1/sagas?order=started-last&limit=2"));
        Assert.Equal(Ids(2, 1, 0), await node.PageAsync("/v1/sagas?order=started-last&status=stuck"));
        Assert.Equal(Ids(Sagas - 1), await node.PageAsync("/v1/sagas?startedFrom=2020-01-01T03:19:59Z"));
        Assert.Equal(Ids(3600, 3601), await node.PageAsync("/v1/sagas?startedFrom=2020-01-01T01:00:00Z&order=started-first&limit=2"));
        await node.WhileStoppedAsync(async () => Assert.InRange(await RowsReadAsync(node), 10, 1000));
    }

    private static string IdOf(int saga) => $"s{saga:00000}";

    private static IEnumerable<string> Ids(params int[] sagas) => sagas.Select(IdOf);

    private static async Task AssertOverviewAsync(ListedNode node)
    {
        var first = await node.GetAsync("/v1/overview");
        var counted = node.Counted;
        await node.StoreAsync([("more", ListedNode.Saga("a", SagaStatus.Paused, ListedNode.Origin))]);

        var later = await Eventually.ReadAsync(() => node.GetAsync("/v1/overview"), overview => (int)overview["sagas"]!["paused"]! == 1);

        Assert.Equal((Sagas - 3, 3), ((int)later["sagas"]!["completed"]!, (int)later["sagas"]!["stuck"]!));
        Assert.Equal((DateTimeOffset)first["endedSagasCountedAt"]!, (DateTimeOffset)later["endedSagasCountedAt"]!);
        Assert.InRange(node.Counted - counted, 1, 100);
    }

    // The sessions of the server hand their counts in when they end.
    private static async Task<long> RowsReadAsync(ListedNode node)
    {
        const string others = "select pid from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()";
        await Eventually.ReadAsync(() => node.Copy.QueryAsync(others), sessions => sessions.Count == 0);
        var rows = await node.Copy.QueryAsync(
            """
            select (select sum(idx_tup_read) from pg_stat_user_indexes where relname like 'record%')
                + (select sum(seq_tup_read) from pg_stat_user_tables where relname like 'record%')
            """);
        return long.Parse(rows[0], CultureInfo.InvariantCulture);
    }
}
