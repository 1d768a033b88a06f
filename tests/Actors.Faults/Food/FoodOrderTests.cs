using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults.Food;

/// <summary>The manual's food order on two silos that are killed in turn.</summary>
public sealed class FoodOrderTests : IDisposable
{
    private const int Orders = 200;
    private const int Places = 3;
    private const int Kills = 3;
    private const int Portions = 1000;

    private static readonly string[] Restaurants = ["roma", "pho", "taco", "wok"];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TempFolder _tickets = new();
    private readonly HashSet<string> _left = [];
    private NodeProcess[] _silos = [];
    private int _turn;

    [Fact]
    [AlwaysRun]
    [Seconds(50)]
    public async Task Two_hundred_orders_never_have_four_in_one_kitchen_and_no_place_stays_taken()
    {
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
        };
        var tickets = _tickets.Path;
        await using var one = NodeProcess.Own(settings, FoodSilo.Argument, tickets);
        await using var other = NodeProcess.Own(settings, FoodSilo.Argument, tickets);
        _silos = [one, other];
        await Task.WhenAll(_silos.Select(silo => silo.StartAsync(Cancel)));
        foreach (var restaurant in Restaurants)
        {
            var stock = new { dish = "soup", portions = Portions };
            await one.Http.OkAsync(HttpMethod.Post, $"/v1/entities/pantry/{restaurant}/commands/put-back", stock);
        }

        var ordering = Parallel.ForAsync(0, Orders, new ParallelOptions { MaxDegreeOfParallelism = 8 }, (order, _) => OrderAsync(order));
        var cooked = Enumerable.Range(0, Orders).Count(order => !IsRejected(order) && !IsCancelled(order));
        var fullest = await CookAsync(tickets, cooked, ordering);

        Assert.Equal(Places, fullest);
        await CheckBooksAsync(cooked);
        var tokens = Directory.GetFiles(tickets).Select(Ticket.Of).Select(ticket => (ticket.Restaurant, ticket.Token));
        Assert.Equal((cooked, cooked), (tokens.Count(), tokens.Distinct().Count()));
    }

    public void Dispose() => _tickets.Dispose();

    private static string RestaurantOf(int order) => Restaurants[order % Restaurants.Length];

    private static bool IsRejected(int order) => order % 10 == 1;

    private static bool IsCancelled(int order) => order % 10 == 2;

    private static bool IsTerminated(int order) => order % 10 == 3;

    private static bool NeedsSubstitute(int order) => order % 10 is 2 or 3 or 4 or 5;

    private async ValueTask OrderAsync(int order)
    {
        var saga = $"/v1/sagas/food-order/{order}";
        string[] dishes = ["soup", NeedsSubstitute(order) ? "cake" : "soup"];
        await RepeatAsync(HttpMethod.Put, saga, new { input = new { restaurant = RestaurantOf(order), dishes } });
        if (IsRejected(order)) await RepeatAsync(HttpMethod.Post, $"{saga}/signals/rejected", new { payload = new { reason = "Closed." } });
        else await RepeatAsync(HttpMethod.Post, $"{saga}/signals/accepted", new { payload = new { minutes = 20 } });

        if (IsCancelled(order))
        {
            await RepeatAsync(HttpMethod.Post, $"{saga}/actions/cancel", new { });
        }
        else if (NeedsSubstitute(order))
        {
            await RepeatAsync(HttpMethod.Post, $"/v1/sagas/order-line/{order}-1/signals/choice", new { payload = new { dish = "soup" } });
        }
    }

    /// <summary>
    /// An order is in its kitchen from its ticket until this lets it go, so the saga holds its place for at least as long. Returns the most
    /// orders that one kitchen had.
    /// </summary>
    private async Task<int> CookAsync(string tickets, int orders, Task ordering)
    {
        var (fullest, kills, sinceProgress) = (0, 0, Stopwatch.StartNew());
        var restarting = Task.CompletedTask;
        while (_left.Count < orders)
        {
            await Task.Delay(50, Cancel);
            if (ordering.IsFaulted) await ordering;
            Assert.True(sinceProgress.Elapsed < Patience, $"Only {_left.Count} of {orders} orders have reached their kitchen.");

            var cooking = Directory.GetFiles(tickets).Select(Ticket.Of).Where(ticket => !_left.Contains(ticket.Order)).ToList();
            var kitchens = cooking.GroupBy(ticket => ticket.Restaurant).ToList();
            fullest = kitchens.Select(kitchen => kitchen.Count()).Append(fullest).Max();
            Assert.True(fullest <= Places, $"A kitchen has too many orders: {string.Join(", ", cooking)}");

            // Full kitchens with queues are the ones that could overflow.
            var ready = kitchens.Where(kitchen => kitchen.Count() == Places || ordering.IsCompleted);
            var served = ready.Select(kitchen => kitchen.First()).ToList();
            _left.UnionWith(served.Select(ticket => ticket.Order));
            var serving = Task.WhenAll(served.Select(ServeAsync));
            if (served.Count > 0) sinceProgress.Restart();
            if (kills < Kills && _left.Count > kills * orders / Kills)
            {
                await restarting;
                restarting = KillAsync(_silos[kills++ % _silos.Length]);
            }

            await serving;
        }

        await Task.WhenAll(ordering, restarting);
        return fullest;
    }

    private static Task KillAsync(NodeProcess silo)
    {
        silo.Kill();
        return silo.StartAsync(Cancel);
    }

    private Task ServeAsync(Ticket ticket) => IsTerminated(ticket.Number)
        ? RepeatAsync(HttpMethod.Post, $"/v1/sagas/food-order/{ticket.Order}/actions/terminate", new { })
        : RepeatAsync(HttpMethod.Post, $"/v1/sagas/food-order/{ticket.Order}/signals/cooked", new { payload = new { } });

    private async Task CheckBooksAsync(int cooked)
    {
        foreach (var order in Enumerable.Range(0, Orders))
        {
            var saga = await RepeatAsync(HttpMethod.Get, $"/v1/sagas/food-order/{order}/result");
            var isUndone = IsRejected(order) || IsCancelled(order);
            var end = IsTerminated(order) ? "terminated" : "completed";
            Assert.True(saga.Text("status") == (isUndone ? "compensated" : end), $"{saga}");
        }

        long left = 0;
        foreach (var restaurant in Restaurants)
        {
            var pantry = await RepeatAsync(HttpMethod.Get, $"/v1/entities/pantry/{restaurant}");
            left += pantry.GetProperty("state").GetProperty("portions").Number("soup");
            await Eventually.HoldsAsync(async () => IsFree(await RepeatAsync(HttpMethod.Get, $"/v1/locks/kitchen-{restaurant}")));
        }

        Assert.Equal((Restaurants.Length * Portions) - (2 * cooked), left);

        static bool IsFree(JsonElement kitchen) => kitchen.Text("state") == "free" && kitchen.Number("waiting") == 0;
    }

    /// <summary>Repeats a request on both silos while they are away, a child has not started, or a saga has not ended.</summary>
    private async Task<JsonElement> RepeatAsync(HttpMethod method, string path, object? body = null)
    {
        (string, string)[] headers = method == HttpMethod.Post ? [("Idempotency-Key", $"{Guid.NewGuid():N}")] : [];
        for (var trying = Stopwatch.StartNew(); ; await Task.Delay(100, Cancel))
        {
            try
            {
                var http = _silos[Interlocked.Increment(ref _turn) % _silos.Length].Http;
                var (status, answer) = await http.SendAsync(method, path, body, headers);
                var isPending = (int)status is 404 or 429 or 503 or 504 || ((int)status == 202 && method == HttpMethod.Get);
                if ((int)status < 300 && !isPending) return answer;
                Assert.True(isPending && trying.Elapsed < Patience, $"{method} {path} answered {(int)status}: {answer}");
            }
            catch (HttpRequestException) when (trying.Elapsed < Patience)
            {
                // That silo was killed. The other one gets the next attempt.
            }
        }
    }

    private sealed record Ticket(string Order, string Token)
    {
        internal int Number => int.Parse(Order, CultureInfo.InvariantCulture);

        internal string Restaurant => RestaurantOf(Number);

        internal static Ticket Of(string path) => new(Path.GetFileNameWithoutExtension(path), Path.GetExtension(path));
    }
}
