using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using Actors.Overview;
using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Pages;

/// <summary>Lists are complete and in order on every store, whatever ends their pages.</summary>
[SecondTier]
public sealed class PageTests(SharedPostgres postgres)
{
    private const int LargeCharacters = 200_000;
    private const int ReadMax = (4 * 1024 * 1024) + LargeCharacters + 1000;

    [Theory]
    [InlineData("memory")]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    [InlineData("sqlite,postgres,memory")]
    public async Task Sagas_of_this_build_and_of_earlier_ones_are_listed_by_their_start(string stores)
    {
        await using var node = await ListedNode.StartAsync(stores, postgres);
        var random = new Random(31);
        SagaStatus[] statuses = [SagaStatus.Completed, SagaStatus.Completed, SagaStatus.Compensated, SagaStatus.Stuck];
        var sagas = Enumerable.Range(0, 600).Select(i => (
            Id: $"s{i:000}",
            State: ListedNode.Saga(
                i % 3 == 0 ? "a" : "b", statuses[random.Next(4)],
                ListedNode.Origin.AddSeconds(random.Next(100)), $"t{i % 2}")))
            .ToList();
        await node.StoreAsync(sagas);
        (await node.Host.Http.PutAsJsonAsync("/v1/sagas/waits/new", new { input = new { } }, Cancel)).EnsureSuccessStatusCode();
        const string range = "startedFrom=2020-01-01T00:00:20Z&startedBefore=2020-01-01T00:00:50Z";
        var conditions = new Dictionary<string, Func<(string Id, SagaState State), bool>>
        {
            ["startedBefore=2020-02-01T00:00:00Z"] = _ => true,
            [range] = saga => saga.State.StartedAt.Minute == 0 && saga.State.StartedAt.Second is >= 20 and < 50,
            ["definition=a&status=stuck,completed"] = saga => saga.State is { Definition: "a", Status: not SagaStatus.Compensated },
            ["tag=t1&status=stuck"] = saga => saga.State is { Tags: ["t1"], Status: SagaStatus.Stuck },
            ["prefix=s1&startedFrom=2020-01-01T00:01:00Z"] = saga => saga.Id[1] == '1' && saga.State.StartedAt.Minute == 1,
        };

        foreach (var (query, matches) in conditions)
        {
            var byStart = sagas.Where(matches).OrderBy(saga => saga.State.StartedAt).Select(saga => saga.Id).ToList();
            var byId = sagas.Where(matches).OrderBy(saga => saga.State.Definition).Select(saga => saga.Id);
            Assert.Equal(byStart, await node.ListAsync($"/v1/sagas?{query}&limit=37&order=started-first"));
            Assert.Equal(byStart.AsEnumerable().Reverse(), await node.ListAsync($"/v1/sagas?{query}&limit=37&order=started-last"));
            Assert.Equal(byId, await node.ListAsync($"/v1/sagas?{query}&limit=37"));
            Assert.Equal(byStart.Count, (int)(await node.GetAsync($"/v1/sagas/count?{query}"))["count"]!);
        }

        await node.StoreAsync([("beside", ListedNode.Saga("a", SagaStatus.Completed, ListedNode.Origin.AddYears(100)))]);
        Assert.Equal(["beside", "new"], await node.PageAsync("/v1/sagas?order=started-last&limit=2"));
    }

    [Theory]
    [InlineData("memory")]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    [InlineData("sqlite,postgres,memory")]
    public async Task Large_states_end_a_page_while_it_is_read_and_none_is_skipped(string stores)
    {
        await using var node = await ListedNode.StartAsync(stores, postgres);
        var ids = Enumerable.Range(0, 50).Select(i => $"r{i:00}").ToList();
        var text = new string('x', LargeCharacters);
        foreach (var id in ids)
        {
            (await node.Host.Http.PutAsJsonAsync($"/v1/entities/document/{id}", new { text }, Cancel)).EnsureSuccessStatusCode();
        }

        // The small ones of one status must not overtake the large ones of the other.
        await node.StoreAsync(ids.Select((id, i) => (id, i % 5 == 0
            ? ListedNode.Saga("a", SagaStatus.Completed, ListedNode.Origin.AddSeconds(i))
            : ListedNode.Saga("a", SagaStatus.Stuck, ListedNode.Origin.AddSeconds(i)) with { Input = new JsonText($"\"{text}\"") })));

        Assert.Equal(ids, await node.ListAsync("/v1/entities/document?limit=1000&view=summary"));
        Assert.Equal(ids, await node.ListAsync("/v1/sagas?limit=1000&status=stuck,completed"));
        Assert.Equal(ids, await node.ListAsync("/v1/sagas?limit=1000&order=started-first"));
        Assert.Equal(ids, await node.ListAsync("/v1/sagas?limit=1000&order=updated-first"));
        Assert.Equal(50, (int)(await node.GetAsync("/v1/sagas/count?startedBefore=2021-01-01T00:00:00Z"))["count"]!);
        Assert.Equal(40, (int)(await node.GetAsync("/v1/overview"))["sagas"]!["stuck"]!);
        Assert.InRange(node.LargestRead, LargeCharacters, ReadMax);
    }

    [Fact]
    public async Task Any_text_as_a_cursor_gives_a_page_or_a_clear_refusal()
    {
        await using var node = await ListedNode.StartAsync("sqlite,postgres", postgres);
        await node.StoreAsync([("one", ListedNode.Saga("a", SagaStatus.Completed, ListedNode.Origin, "t"))]);
        (string Path, string Kind)[] lists =
        [
            ("sagas?", "saga/a"), ("sagas?order=started-last&", "saga/a"), ("sagas?order=started-first&tag=t&", "saga/a"),
            ("sagas?startedFrom=2020-01-01T00:00:00Z&", "saga/a"), ("sagas?order=started-first&definition=a&", "saga/a"),
            ("entities/document?tag=t&", "entity/document"), ("locks?", "lock"), ("locks?state=contended&", "lock/1"),
            ("roles?", "role"), ("sessions?", "session"), ("groups?", "partition-group"), ("subscriptions?", "subscription"),
        ];
        string[] parts =
        [
            "", "a", "one", "0", "-1", "637134336000000000", "9223372036854775807", "9223372036854775808", "\0", "\n", "/", "'",
            "ü", "😀", "\uFEFF", new('k', 513),
        ];
        var random = new Random(31);
        var statuses = new HashSet<HttpStatusCode>();
        for (var i = 0; i < 600; i++)
        {
            var (path, kind) = lists[i % lists.Length];
            var text = string.Join(
                '\n', random.GetItems(parts, random.Next(4)).Prepend(kind + random.GetItems([.. parts, "", "", "", "", ""], 1)[0]));
            var bytes = Encoding.UTF8.GetBytes(random.Next(2) == 0 ? text : $"{kind}\none\n{random.GetItems(parts, 1)[0]}".TrimEnd());
            if (random.Next(8) == 0) bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var cursor = random.Next(8) == 0 ? text : Base64Url.EncodeToString(bytes);

            using var response = await node.Host.Http.GetAsync($"/v1/{path}cursor={Uri.EscapeDataString(cursor)}", Cancel);

            var body = await response.Content.ReadAsStringAsync(Cancel);
            var isRefused = response.StatusCode == HttpStatusCode.BadRequest && body.Contains("invalid-cursor", StringComparison.Ordinal);
            Assert.True(isRefused || response.StatusCode == HttpStatusCode.OK, $"{path}cursor={cursor}: {body}");
            statuses.Add(response.StatusCode);
        }

        Assert.Equal(2, statuses.Count);
    }

    [Theory]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task A_saga_that_is_started_has_its_start_in_the_row(string store)
    {
        await using var node = await ListedNode.StartAsync(store, postgres);

        var saga = await node.Host.Client.Sagas.StartAsync<ListedNode.Waits>("new", new ListedNode.Nothing(), null, Cancel);

        var startedAt = (await saga.DescribeAsync(Cancel))!.StartedAt;
        Assert.Equal([$"{startedAt.UtcTicks}"], await node.Copy.QueryAsync("select start from record where kind = 'saga/waits'"));
    }

    [Fact]
    public async Task Silos_share_one_count_for_their_metrics()
    {
        await using var node = await ListedNode.StartAsync("memory", postgres);
        await node.StoreAsync([("one", ListedNode.Saga("a", SagaStatus.Stuck, ListedNode.Origin))]);
        var census = node.Host.Grains.GetGrain<ISagaCensusGrain>("0");
        await node.Host.AdvanceAsync(TimeSpan.FromSeconds(20));
        await Eventually.HoldsAsync(async () => (await census.CountAsync(Cancel)).Length == 1);
        var counted = node.Counted;

        for (var silo = 0; silo < 20; silo++)
        {
            Assert.Equal(new UnfinishedSagas("saga/a", "stuck", 1), Assert.Single(await census.CountAsync(Cancel)));
        }

        Assert.InRange(node.Counted - counted, 0, 2);
    }
}
