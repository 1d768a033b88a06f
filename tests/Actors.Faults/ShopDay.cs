using System.Net;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>
/// Uses the shop's carts, holds, schedules, queries and erasure in rounds, during each of which a process is killed, and then checks the
/// books. Every request is repeated until it is answered, as a caller would.
/// </summary>
internal sealed class ShopDay(HttpClient http)
{
    private const int Stocked = 10_000;
    private const int Customers = 10;
    private const int Lines = 12;
    private const string Card = "4242424242424242";
    private const string DeclinedCard = "4000000000000002";

    private readonly Dictionary<string, JsonElement> _runs = [];
    private int _rounds;

    private static IEnumerable<string> Skus => Enumerable.Range(0, Lines).Select(line => $"sku-{line}");

    internal async Task OpenAsync()
    {
        foreach (var sku in Skus.Append("held")) await CommandAsync($"stock/{sku}", "restock", new { quantity = Stocked });
        await CommandAsync("stock/low", "restock", new { quantity = 1 });
        var count = new { command = new { type = "counter", id = "ticks", name = "add", body = new { amount = 1 } } };
        await SendAsync(HttpMethod.Put, "/v1/schedules/tick", new { intervalSeconds = 5, to = count });
        var replenish = new { saga = new { definition = "replenish" } };
        await SendAsync(
            HttpMethod.Put, "/v1/schedules/replenish", new { cron = "*/3 * * * * *", timeZone = "Europe/Berlin", to = replenish });
    }

    /// <summary>One round, in which a fault strikes during the first checkout.</summary>
    internal async Task RunRoundAsync(Func<Task> fault)
    {
        var round = _rounds++;
        var checkingOut = new TaskCompletionSource();
        var customers = Enumerable.Range(0, Customers).Select(customer => ShopAsync(round, customer, checkingOut)).ToList();
        await Task.WhenAny([checkingOut.Task, .. customers]);
        var erasing = round == 0 ? Task.CompletedTask : EraseAsync($"gone-{round - 1}");
        await Task.WhenAll([fault(), erasing, .. customers]);
        await VisitOnceAsync($"gone-{round}");
        await CollectRunsAsync();
    }

    internal async Task CheckAsync()
    {
        await CheckCartsAsync();
        await CheckHoldsAsync();
        await CheckOrdersAsync();
        await CheckErasedAsync();
        await CheckSchedulesAsync();
    }

    private static bool IsDeclined(int customer) => customer % 3 == 0;

    private async Task ShopAsync(int round, int customer, TaskCompletionSource checkingOut)
    {
        var id = $"{round}-{customer}";

        // Even customers let their hold lapse. Odd ones keep it, whether or not it has lapsed before.
        await CommandAsync("stock/held", "hold", new { orderId = $"hold-{id}", quantity = 1, minutes = (1 + customer) / 120.0 });
        if (customer % 2 == 1) await CommandAsync("stock/held", "reserve", new { orderId = $"hold-{id}", quantity = 1 });

        foreach (var sku in Skus) await CommandAsync($"cart/{id}", "set-line", new { sku, quantity = 1, price = 1 });
        var card = IsDeclined(customer) ? DeclinedCard : Card;
        await SendAsync(HttpMethod.Put, $"/v1/sagas/checkout/{id}", new { input = new { cart = id, card } });
        checkingOut.TrySetResult();
        await PlaceAsync(id, $"c-{customer}");
    }

    private async Task PlaceAsync(string id, string customer)
    {
        var input = new { orderId = id, customer, sku = "held", quantity = 1, total = 1, card = Card };
        await SendAsync(HttpMethod.Put, $"/v1/sagas/place-order/{id}", new { input, tags = new[] { $"customer:{customer}" } });
        Assert.Equal("completed", await EndOfAsync($"place-order/{id}"));
    }

    private async Task VisitOnceAsync(string customer)
    {
        await CommandAsync($"customer/{customer}", "register", new { name = "Ada", mail = "canary@example.com" });
        await PlaceAsync(customer, customer);
    }

    private async Task EraseAsync(string customer)
    {
        await SendAsync(HttpMethod.Post, $"/v1/sagas/purge?tag=customer:{customer}", new { reason = "Asked to be erased." });
        await SendAsync(HttpMethod.Post, $"/v1/entities/customer/{customer}/purge", new { reason = "Asked to be erased." });
    }

    private async Task CheckCartsAsync()
    {
        var bought = 0;
        foreach (var (round, customer) in Visits())
        {
            Assert.Equal(IsDeclined(customer) ? "compensated" : "completed", await EndOfAsync($"checkout/{round}-{customer}"));
            if (!IsDeclined(customer)) bought++;
        }

        foreach (var sku in Skus) Assert.Equal((Stocked - bought, 0, bought), await LevelAsync(sku));
    }

    private async Task CheckHoldsAsync()
    {
        await Eventually.HoldsAsync(
            async () => (await GetAsync("/v1/entities/stock/held/timers")).GetProperty("items").GetArrayLength() == 0);
        var (kept, sold) = (_rounds * Customers / 2, _rounds * (Customers + 1));
        Assert.Equal((Stocked - kept - sold, kept, sold), await LevelAsync("held"));
    }

    private async Task CheckOrdersAsync()
    {
        for (var customer = 0; customer < Customers; customer++)
        {
            var query = $"where={Uri.EscapeDataString($"customer = c-{customer}")}&orderBy={Uri.EscapeDataString("placedAt desc")}";
            await GetAsync($"/v1/entities/order?{query}");
            var orders = await http.AllAsync($"/v1/entities/order?{query}&limit=2");
            Assert.Equal(
                Enumerable.Range(0, _rounds).Reverse().Select(round => $"{round}-{customer}"), orders.Select(order => order.Text("id")));
        }
    }

    private async Task CheckErasedAsync()
    {
        await EraseAsync($"gone-{_rounds - 1}");
        Assert.Empty((await GetAsync("/v1/entities/customer")).GetProperty("items").EnumerateArray());
        for (var round = 0; round < _rounds; round++)
        {
            Assert.True((await GetAsync($"/v1/sagas/place-order/gone-{round}")).GetProperty("purged").GetBoolean());
        }
    }

    private async Task CheckSchedulesAsync()
    {
        await Eventually.HoldsAsync(async () => (await LevelAsync("low")).Available > 1);
        await SendAsync(HttpMethod.Post, "/v1/schedules/tick/actions/pause");
        await Eventually.HoldsAsync(async () => await CollectRunsAsync());

        // Every occurrence from the first to the last is a run, or is counted by one. Every run has counted once.
        var runs = _runs.Values.OrderBy(run => run.GetProperty("dueAt").GetDateTimeOffset()).ToList();
        var span = runs[^1].GetProperty("dueAt").GetDateTimeOffset() - runs[0].GetProperty("dueAt").GetDateTimeOffset();
        Assert.Equal((long)(span.TotalSeconds / 5), runs.Skip(1).Sum(run => 1 + run.Number("missed")));
        Assert.Equal(runs.Count, (await GetAsync("/v1/entities/counter/ticks")).GetProperty("state").Number("value"));
        Assert.Equal(100, (await LevelAsync("low")).Available);
    }

    /// <summary>Notes the last runs, of which only 20 are kept. Returns whether there are some, and all are done.</summary>
    private async Task<bool> CollectRunsAsync()
    {
        foreach (var run in (await GetAsync("/v1/schedules/tick")).GetProperty("runs").EnumerateArray()) _runs[run.Text("id")] = run;
        return _runs.Count > 0 && _runs.Values.All(run => run.Text("status") == "done");
    }

    private IEnumerable<(int Round, int Customer)> Visits()
        => Enumerable.Range(0, _rounds).SelectMany(round => Enumerable.Range(0, Customers).Select(customer => (round, customer)));

    private async Task<(long Available, long Reserved, long Sold)> LevelAsync(string sku)
    {
        var stock = (await GetAsync($"/v1/entities/stock/{sku}")).GetProperty("state");
        return (stock.Number("available"), stock.Number("reserved"), stock.Number("sold"));
    }

    private async Task<string> EndOfAsync(string saga)
    {
        var ended = await Eventually.ReadAsync(
            () => GetAsync($"/v1/sagas/{saga}"), found => found.Text("status") is "completed" or "compensated", $"{saga} has ended");
        return ended.Text("status");
    }

    private Task<JsonElement> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    private Task<JsonElement> CommandAsync(string entity, string command, object body)
        => SendAsync(HttpMethod.Post, $"/v1/entities/{entity}/commands/{command}", body);

    private async Task<JsonElement> SendAsync(HttpMethod method, string path, object? body = null)
    {
        (string, string)[] key = method == HttpMethod.Post ? [("Idempotency-Key", Guid.NewGuid().ToString())] : [];
        var (status, answer) = await Eventually.ReadAsync(TryAsync, reply => (int)reply.Status < 500, $"{method} {path} is answered");
        Assert.True((int)status < 300, $"{method} {path} answered {(int)status}: {answer}");
        return answer;

        async Task<(HttpStatusCode Status, JsonElement Body)> TryAsync()
        {
            try
            {
                return await http.SendAsync(method, path, body, key);
            }
            catch (HttpRequestException)
            {
                // The process is down.
                return (HttpStatusCode.ServiceUnavailable, default);
            }
        }
    }
}
