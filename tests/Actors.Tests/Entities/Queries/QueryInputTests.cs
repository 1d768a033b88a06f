using System.Linq.Expressions;
using System.Text.Json.Nodes;
using Actors.Entities;
using Actors.Tests.Sagas;
using Shop;

namespace Actors.Tests.Entities.Queries;

/// <summary>What callers send: spellings, bad input and rights.</summary>
public sealed class QueryInputTests(QueryInputTests.Node fixture) : IClassFixture<QueryInputTests.Node>
{
    private readonly GuardedSagaNode _node = fixture.Guarded;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("city=Berlin and free>0", null, "de-2 de-1")]
    [InlineData("  Free >= 1.0  AND  CITY == \"Berlin\" ", "free desc", "de-1 de-2")]
    [InlineData("city='Berlin'&&free<=3", "-free", "de-2 de-3")]
    [InlineData("city = 'O''Neil Town'", "city ASC", "us-1")]
    [InlineData("city = \"O'Neil\\u0020Town\"", null, "us-1")]
    [InlineData("city = null", null, "none")]
    [InlineData("city = \"null\"", null, "")]
    [InlineData("city = \"x' or 1=1; drop table record; --\\u0000\"", null, "")]
    [InlineData("genre = free-jazz", null, "us-1")]
    [InlineData("genre = FreeJazz", null, "us-1")]
    [InlineData("isOpen = true and starts >= 2026-01-31T13:00+01:00", null, "us-1")]
    [InlineData("isOpen = True and starts < 2026-01-31", null, "")]
    [InlineData("venue.name = Hall", null, "us-1")]
    [InlineData("city = a,b", null, "")]
    [InlineData("city = (Berlin)", null, "")]
    [InlineData("city != null", null, "de-1 de-2 de-3 us-1")]
    [InlineData("city!=Berlin", null, "none us-1")]
    [InlineData("city <> 'Berlin' and city != null", null, "us-1")]
    [InlineData("city in (Berlin, null, 'O''Neil Town') and free < 5", "free desc", "de-2 us-1 none de-3")]
    [InlineData("city IN(\"Berlin\",Berlin)&&free Not  In ( 3,4 )", null, "de-3 de-1")]
    [InlineData("city in (\"Berlin, null\", 'x) and (y', \"null\")", null, "")]
    [InlineData("city in ()", null, "")]
    [InlineData("city not in ( )", null, "none de-1 de-2 de-3 us-1")]
    [InlineData("genre in (free-jazz, Rock) and genre > unknown", null, "us-1")]
    public async Task Ordinary_spellings_find_the_same(string where, string? orderBy, string ids)
        => Assert.Equal(ids, Ids(await _node.OkAsync($"GET entities/show?{Parameters(where, orderBy)}")));

    [Theory]
    [InlineData("city = x or 1=1", null, "not valid at character 10")]
    [InlineData("city = 'x'; drop table record", null, "not valid at character 11")]
    [InlineData("city = New York", null, "Put text with spaces or quotes into a JSON string")]
    [InlineData("city=x&&free>many", null, "'free' cannot be compared with 'many'")]
    [InlineData("city = x>y", null, "Put text with spaces or quotes into a JSON string")]
    [InlineData("city = x or city = y", null, "city in (Berlin, Oslo)")]
    [InlineData("city != (a,b)", null, "use 'not in'")]
    [InlineData("city is null", null, "city != null")]
    [InlineData("city in x", null, "not valid at character 1")]
    [InlineData("city in (x", null, "ends too early")]
    [InlineData("city in (x,)", null, "not valid at character 12")]
    [InlineData("city in (New York)", null, "not valid at character 14")]
    [InlineData("price in (1, cheap)", null, "'price' cannot be compared with 'cheap'")]
    [InlineData("city != x and free > 0", null, "list the values of the other with 'in'")]
    [InlineData("city = \"x", null, "not valid at character 1")]
    [InlineData("city = \"\\q\"", null, "is not a JSON string")]
    [InlineData("city = \"\\ud800\"", null, "is not a JSON string")]
    [InlineData("city = x and", null, "ends too early")]
    [InlineData("", null, "'where' is empty")]
    [InlineData("town = x", null, "no stored member 'town'. Use one of: city")]
    [InlineData("city.length = 1", null, "no stored member 'length'")]
    [InlineData("venue.doorCode = 1234", null, "is secret")]
    [InlineData("price = cheap", null, "'price' cannot be compared with 'cheap'. Use a number")]
    [InlineData("price = 1,5", null, "Use a number")]
    [InlineData("city = x and free > 0.5", null, "Use a whole number")]
    [InlineData("genre = pop", null, "Use one of")]
    [InlineData("day = 01/02/2026", null, "Use a date")]
    [InlineData("price > null", null, "never true")]
    [InlineData("price > 1", "day", "Use the same member")]
    [InlineData(null, "price, day", "Name one member")]
    [InlineData(null, "price; drop table record", "is not an order")]
    public async Task An_invalid_query_is_refused_with_its_reason(string? where, string? orderBy, string reason)
    {
        var (status, problem) = await _node.SendAsync($"GET entities/show?{Parameters(where, orderBy)}");

        Assert.Equal((400, "invalid-query"), (status, (string?)problem!["code"]));
        Assert.Contains(reason, (string?)problem["detail"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("city > ", 129, "at most 128 bytes")]
    [InlineData("city = ", 70_000, "at most 65536")]
    public async Task A_value_that_is_too_long_is_refused(string start, int length, string reason)
    {
        var refused = await Assert.ThrowsAsync<ActorsException>(() => ShowStore.FindAsync(_node.Host, start + new string('x', length)));

        Assert.Equal(ActorsErrorCode.InvalidQuery, refused.Code);
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, 2, null)]
    [InlineData(101, 1, "at most 100 values")]
    [InlineData(67, 3, "201 ranges")]
    public async Task Lists_and_their_combinations_have_a_limit(int cities, int seats, string? reason)
    {
        var where = $"city in ({Numbers(cities)}) and free in ({Numbers(seats)})";

        var (status, body) = await _node.SendAsync($"GET entities/show?{Parameters(where, "free")}");

        Assert.Equal(reason is null ? 200 : 400, status);
        Assert.Contains(reason ?? "", (string?)body!["detail"] ?? "", StringComparison.Ordinal);

        static string Numbers(int count) => string.Join(',', Enumerable.Range(0, count));
    }

    [Theory]
    [InlineData("city = Berlin and free > 0", null, "YmMyODY3YjkxZGFhOTI4NgoxQmVybGluITEwODAwMDAwMDAwMDAwMDAwMwpkZS0y", "de-1")]
    [InlineData("city = Berlin", "-free", "ZGZiZTExMjE5NzY3MDNjMQoxQmVybGluITEwODAwMDAwMDAwMDAwMDAwYQpkZS0x", "de-2 de-3")]
    [InlineData("city = Berlin and free <= 3", "city", "ZGYyZTExNjQ4OGE4ZGYyOAoxQmVybGluITEwODAwMDAwMDAwMDAwMDAwMApkZS0z", "de-2")]
    public async Task A_cursor_of_0_3_0_continues_its_query(string where, string? orderBy, string cursor, string ids)
        => Assert.Equal(ids, Ids(await _node.OkAsync($"GET entities/show?{Parameters(where, orderBy)}&cursor={cursor}")));

    [Theory]
    [InlineData("city in (Oslo, Berlin, Berlin) and free >= 0", "free", 200)]
    [InlineData("city in (Berlin, Oslo) and free >= 0", "city", 400)]
    [InlineData("city in (Berlin, Paris) and free >= 0", "free", 400)]
    public async Task A_cursor_belongs_to_the_values_of_its_list_and_to_its_order(string where, string orderBy, int status)
    {
        var first = await _node.OkAsync($"GET entities/show?{Parameters("city in (Berlin, Oslo) and free >= 0", "free")}&limit=1");

        var next = await _node.SendAsync($"GET entities/show?{Parameters(where, orderBy)}&cursor={first["nextCursor"]}");

        Assert.Equal(status, next.Status);
    }

    [Theory]
    [InlineData("free != 0", null, "[Indexed(nameof(ShowState.Free))]")]
    [InlineData("day != null and price in (1, 2)", null, "[Indexed(nameof(ShowState.Price), nameof(ShowState.Day))]")]
    [InlineData("free > 0", null, "[Indexed(nameof(ShowState.Free))]")]
    [InlineData("city = x", "price", "[Indexed(nameof(ShowState.City), nameof(ShowState.Price))]")]
    [InlineData("day > 2026-01-01 and venue.name = x", null, "[Indexed(\"Venue.Name\", nameof(ShowState.Day))]")]
    public async Task A_query_without_an_index_is_refused_with_the_declaration(string where, string? orderBy, string declaration)
    {
        var (status, problem) = await _node.SendAsync($"GET entity-types/show/count?{Parameters(where, orderBy)}");

        Assert.Equal((400, "index-missing", declaration), (status, (string?)problem!["code"], (string?)problem["declaration"]));
    }

    [Theory]
    [InlineData("where=city=Oslo&cursor=CURSOR")]
    [InlineData("where=city=Berlin&orderBy=-city&cursor=CURSOR")]
    [InlineData("where=city=Berlin&prefix=de&cursor=CURSOR")]
    [InlineData("orderBy=price&cursor=CURSOR")]
    [InlineData("cursor=CURSOR")]
    [InlineData("where=city=Berlin&cursor=LISTED")]
    [InlineData("where=city=Berlin&cursor=%00%F0%9F%98%80")]
    public async Task The_cursor_of_another_query_is_refused(string parameters)
    {
        var cursor = (string)(await _node.OkAsync("GET entities/show?where=city=Berlin&limit=1"))["nextCursor"]!;
        var listed = (string)(await _node.OkAsync("GET entities/show?limit=1"))["nextCursor"]!;
        parameters = parameters.Replace("CURSOR", cursor, StringComparison.Ordinal).Replace("LISTED", listed, StringComparison.Ordinal);

        var (status, problem) = await _node.SendAsync($"GET entities/show?{parameters}");

        Assert.Equal((400, "invalid-cursor"), (status, (string?)problem!["code"]));
    }

    [Fact]
    public async Task A_tag_is_refused_and_not_ignored()
        => Assert.Equal("invalid-query", (string?)(await _node.SendAsync("GET entities/show?where=city=Berlin&tag=x")).Body!["code"]);

    [Fact]
    public void A_lambda_that_no_index_could_answer_is_refused_before_it_is_sent()
    {
        Expression<Func<ShowState, bool>>[] conditions =
        [
            show => show.Free == 1 || show.Price == 2,
            show => show.Free == 1 || show.Free > 2,
            show => show.Free == 1 || show.Free != 2,
            show => !(show.Starts < DateTimeOffset.UnixEpoch),
            show => !(show.Free == 1 && show.IsOpen),
            show => "Berlin, Oslo".Contains(show.City!),
            show => show.City!.Contains("Berlin"),
            show => new[] { show.Note }.Contains(show.City),
            show => show.Free > show.Price,
            show => show.Free + 1 > 2,
            show => (int)show.Price == 2,
            show => show.City!.StartsWith('B'),
            show => show.Genre < (Genre)7,
        ];

        Assert.All(
            conditions, condition => Assert.Throws<ArgumentException>(() => _node.Host.Client.Entities.Query<Show>().Where(condition)));
    }

    [Fact]
    public async Task A_right_for_a_prefix_allows_queries_in_that_prefix_only()
    {
        var token = await _node.TokenAsync("americas", "entities:read:show/us-*");

        var page = await _node.OkAsync("GET entities/show?orderBy=price&prefix=us-", token: token);

        Assert.Equal("us-1", Ids(page));
        Assert.Equal("***", (string?)page["items"]![0]!["state"]!["venue"]!["doorCode"]);
        Assert.Equal(1, (int)(await _node.OkAsync("GET entity-types/show/count?where=price>=0&prefix=us-", token: token))["count"]!);
        Assert.Equal(403, (await _node.SendAsync("GET entities/show?orderBy=price", token: token)).Status);
        Assert.Equal(403, (await _node.SendAsync("GET entity-types/show/count?where=price>=0", token: token)).Status);
    }

    [Theory]
    [InlineData("where")]
    [InlineData("WHERE")]
    [InlineData("orderBy")]
    public async Task A_count_by_condition_needs_the_right_to_read(string parameter)
    {
        var token = await _node.TokenAsync("watcher", "entities:see:*");

        Assert.Equal(200, (await _node.SendAsync("GET entity-types/show/count", token: token)).Status);
        Assert.Equal(403, (await _node.SendAsync($"GET entity-types/show/count?{parameter}=price=1", token: token)).Status);
    }

    [Fact]
    public async Task The_types_list_their_indexes()
    {
        var types = (await _node.OkAsync("GET entity-types"))["items"]!.AsArray();

        var order = types.Single(type => (string?)type!["type"] == "order")!;
        Assert.Equal("""[{"members":["customer","placedAt"],"ready":true}]""", order["indexes"]!.ToJsonString());
    }

    [Fact]
    public async Task The_shop_finds_the_orders_of_a_customer_newest_first()
    {
        var actors = _node.Host.Client;
        await actors.Entities.Get<Stock>("apple").ExecuteAsync(new Restock(10), cancellationToken: Cancel);
        foreach (var (id, customer) in new[] { ("o-2", "ada"), ("o-3", "bob"), ("o-1", "ada"), ("o-4", null) })
        {
            var input = new PlaceOrderInput(id, "apple", 1, 2m, "4242424242424242") { Customer = customer };
            await (await actors.Sagas.StartAsync<PlaceOrder>(id, input, cancellationToken: Cancel)).ResultAsync(Cancel);
        }

        var orders = await actors.OrdersOf("ada").ListAllAsync(Cancel).ToListAsync(Cancel);

        Assert.Equal(["o-1", "o-2"], orders.Select(order => order.Id));
        Assert.All(orders, order => Assert.Equal(OrderStatus.Confirmed, order.State.Status));
        Assert.DoesNotMatch("customer|placedAt", (await actors.Entities.DescribeAsync("order", "o-4", Cancel))!.State);
        Assert.Equal("""{"saga":"s","sku":"a","quantity":1,"total":2}""", ActorsJson.WriteRequest(new Open("s", "a", 1, 2)));
    }

    private static string Ids(JsonNode page) => string.Join(' ', page["items"]!.AsArray().Select(item => (string?)item!["id"]));

    private static string Parameters(string? where, string? orderBy)
    {
        (string Name, string? Value)[] parameters = [("where", where), ("orderBy", orderBy)];
        return string.Join(
            '&', parameters.Where(one => one.Value is not null).Select(one => $"{one.Name}={Uri.EscapeDataString(one.Value!)}"));
    }

    public sealed class Node : IAsyncLifetime
    {
        internal GuardedSagaNode Guarded { get; } = new();

        public async ValueTask InitializeAsync()
        {
            await Guarded.InitializeAsync(
                actors => actors.AddEntity<Show>().AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly), _ => { });
            var american = new ShowState
            {
                City = "O'Neil Town",
                Genre = Genre.FreeJazz,
                IsOpen = true,
                Starts = new DateTimeOffset(2026, 1, 31, 12, 0, 0, TimeSpan.Zero),
                Venue = new Venue("Hall", "1234"),
            };
            await ShowStore.PutAsync(Guarded.Host, "us-1", american);
            await ShowStore.PutAsync(Guarded.Host, "none", new ShowState());
            foreach (var (id, free) in new[] { ("de-1", 10), ("de-2", 3), ("de-3", 0) })
            {
                await ShowStore.PutAsync(Guarded.Host, id, new ShowState { City = "Berlin", Free = free });
            }
        }

        public ValueTask DisposeAsync() => Guarded.DisposeAsync();
    }
}
