using System.Net.Http.Json;
using Actors.Manual.Tests.Samples.Shared;
using Actors.Tests.Support;
using Npgsql;
using Orders;

namespace Actors.Manual.Tests.Samples;

/// <summary>Runs the application of docs/outbox.md.</summary>
[SecondTier, Collection(LongestFirst.Mark + nameof(OrdersTests))]
public sealed class OrdersTests(OrdersTests.Postgres postgres) : IClassFixture<OrdersTests.Postgres>
{
    private const string Messages = "actors_outbox where target <> 'store'";

    [Fact]
    public void The_page_starts_a_saga_with_at_most_15_lines()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "outbox.md"));
        var blocks = page.Split("\n## ")[1].Split("```csharp").Skip(1).Select(block => block.Split("```")[0]);
        string[] applications = ["", "// ...", "db.Orders.Add(order);", "await db.SaveChangesAsync();"];

        Assert.InRange(blocks.SelectMany(block => block.Split('\n')).Count(line => !applications.Contains(line)), 10, 15);
    }

    [Fact]
    public async Task On_two_silos_with_a_kill_between_commit_and_delivery_1000_orders_have_1000_sagas_and_a_browser_shows_the_next()
    {
        var (orders, store) = (await postgres.CreateDatabaseAsync("orders"), await postgres.CreateDatabaseAsync("store"));
        await using var survivor = Silo(orders, store);
        await using var victim = Silo(orders, store);
        await survivor.StartAsync(Cancel);
        await victim.StartAsync(Cancel);
        await OrderAsync(0, 450, survivor, victim);

        // No saga can start meanwhile, so the process dies with these orders committed and not delivered.
        await using (var blocker = new NpgsqlConnection(store))
        {
            await blocker.OpenAsync();
            await using var block = new NpgsqlCommand("begin; lock table actors.record in exclusive mode", blocker);
            await block.ExecuteNonQueryAsync();
            await OrderAsync(450, 50, victim);
            victim.Kill();
            Assert.True(await CountAsync("orders", Messages) >= 50);
        }

        await OrderAsync(500, 500, survivor);

        await Eventually.ReadAsync(() => CountAsync("orders", "\"Mails\""), mails => mails >= 100, timeout: TimeSpan.FromMinutes(3));
        await Eventually.ReadAsync(() => CountAsync("orders", Messages), left => left == 0, timeout: TimeSpan.FromMinutes(3));
        Assert.Equal(1000, await CountAsync("orders", "\"Orders\""));
        Assert.Equal(1000, await CountAsync("store", "actors.record where kind = 'saga/fulfil'"));
        Assert.Equal(1000, await CountAsync("store", "actors.event where type = 'saga-started'"));
        Assert.Equal((100, 100), (await CountAsync("orders", "\"Shipments\""), await CountAsync("orders", "\"Mails\"")));
        await WatchInBrowserAsync(survivor);
    }

    private static WebProcess Silo(string orders, string store) => new("Orders", new Dictionary<string, string>
    {
        ["ConnectionStrings:orders"] = $"{orders};Pooling=true;Maximum Pool Size=20",
        ["ConnectionStrings:actors-postgres"] = store,
        ["Actors:Storage:Provider"] = "Postgres",
        ["Actors:Clustering:Provider"] = "Postgres",
        ["Actors:Silo:Port"] = $"{FreePorts.Next()}",
        ["Actors:Silo:GatewayPort"] = $"{FreePorts.Next()}",
    });

    /// <summary>Every tenth order is paid too.</summary>
    private static Task OrderAsync(int first, int count, params WebProcess[] silos) => Parallel.ForAsync(
        first, first + count, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, _) =>
        {
            await PostAsync(silos[number % silos.Length].Http, "/orders", new Order($"o-{number}", "apple"));
            if (number % 10 == 0) await PostAsync(silos[^1].Http, $"/orders/o-{number}/payment", new Payment($"p-{number}"));
        });

    internal static async Task PostAsync(HttpClient http, string path, object body)
    {
        using var response = await http.PostAsJsonAsync(path, body);
        response.EnsureSuccessStatusCode();
    }

    private static Task WatchInBrowserAsync(WebProcess silo)
    {
        var node = new NodeJs("console");
        var chromium = ServerBinaries.FindChromium();
        Assert.SkipWhen(chromium is null, ServerBinaries.ChromiumMissing);
        Assert.SkipWhen(node.Missing is not null, $"{node.Missing}");
        return node.RunAsync(["order.js", $"{silo.Http.BaseAddress}", chromium], Cancel);
    }

    private async Task<int> CountAsync(string database, string rows)
        => int.Parse(await postgres.Server.ScalarAsync(database, $"select count(*) from {rows}", Cancel), provider: null);

    public sealed class Postgres : IAsyncLifetime
    {
        private PostgresServer? _server;

        internal PostgresServer Server => _server!;

        public async ValueTask InitializeAsync() => _server = await PostgresServer.TryStartAsync(Cancel);

        public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? ValueTask.CompletedTask;

        internal Task<string> CreateDatabaseAsync(string name)
        {
            Assert.SkipWhen(_server is null, ServerBinaries.PostgresMissing);
            return _server.CreateDatabaseAsync(name, Cancel);
        }
    }
}
