using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults.Services;

/// <summary>Three silos that are killed in turn, while sagas and webhooks call one unreliable host and subscriptions are edited.</summary>
public sealed class UnreliableServiceTests : IAsyncDisposable
{
    private const int Editions = 7;
    private const int SagasPerEdition = 15;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    private readonly UnreliableHost _host = new();
    private readonly List<NodeProcess> _silos = [];

    /// <summary>The edition of the subscriptions in which each event was committed.</summary>
    private readonly Dictionary<(string Key, long Value), int> _committed = [];

    private int _calls;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    [Seconds(120)]
    public async Task Every_effect_happens_once_and_every_event_is_delivered()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
            ["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)),
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
        };
        await using var first = await NodeProcess.StartSiloAsync(settings, Cancel);
        await using var second = await NodeProcess.StartSiloAsync(settings, Cancel);
        await using var third = await NodeProcess.StartSiloAsync(settings, Cancel);
        _silos.AddRange(first, second, third);
        await _host.StartAsync();
        await CallAsync(HttpMethod.Put, "saga-definitions/buy/versions/1", Definition());
        await SubscribeAsync("busy", edition: 0, new { webhook = new { url = $"{_host.Url}/busy" } });

        for (var edition = 0; edition < Editions; edition++) await RunEditionAsync(edition);

        await CheckSagasAsync();
        await CheckEventsAsync();
    }

    /// <summary>Each edition selects the keys of all earlier ones, and more.</summary>
    private static string PrefixOf(int edition) => new('k', Editions - edition);

    private async Task RunEditionAsync(int edition)
    {
        await SubscribeAsync("hooks", edition, new { webhook = new { url = $"{_host.Url}/hooks/{edition}" } });
        await SubscribeAsync(
            "total", edition, new { command = new { type = "counter", id = "total", name = "add", body = new { amount = 1 } } });
        await CommitEventsAsync(edition);
        await Eventually.HoldsAsync(() => _host.Events.Any(received => received.Edition == edition), timeout: Patience);

        foreach (var saga in Enumerable.Range(edition * SagasPerEdition, SagasPerEdition))
        {
            await CallAsync(HttpMethod.Put, $"sagas/buy/{saga}", new { input = new { } });
        }

        await CommitEventsAsync(edition);
        if (edition % 2 == 0)
        {
            await _host.CrashAsync();
            return;
        }

        _silos[edition / 2].Kill();
        await _silos[edition / 2].StartAsync(Cancel);
    }

    /// <summary>One addition after another, so that each has an event of its own.</summary>
    private async Task CommitEventsAsync(int edition)
    {
        for (var i = 0; i < 30; i++)
        {
            var key = $"{PrefixOf(i % 3 == 0 ? 0 : edition)}-{i % 10}";
            var counter = await CallAsync(HttpMethod.Post, $"entities/counter/{key}/commands/add", new { amount = 1 });
            _committed.Add((key, counter.Number("value")), edition);
        }
    }

    private async Task CheckSagasAsync()
    {
        for (var saga = 0; saga < Editions * SagasPerEdition; saga++)
        {
            var ended = await UntilAsync($"sagas/buy/{saga}", found => found.Text("status") is "completed" or "compensated" or "stuck");
            var effects = string.Join(' ', _host.Effects.Where(effect => effect.Saga == saga).Select(effect => effect.Action));
            var expected = UnreliableHost.Declines(saga) ? "compensated: reserve release" : "completed: reserve pay";
            Assert.True(expected == $"{ended.Text("status")}: {effects}", $"Expected '{expected}', but found '{effects}' of {ended}");
        }
    }

    private async Task CheckEventsAsync()
    {
        await UntilAsync("subscriptions/hooks", found => found.GetProperty("lag").Number("events") == 0);
        await UntilAsync("subscriptions/total", found => found.GetProperty("lag").Number("events") == 0);
        var total = await CallAsync(HttpMethod.Get, "entities/counter/total");
        var firstArrivals = _host.Events.Select(received => (received.Key, received.Value)).Distinct();

        Assert.Equal(_committed.Count, total.GetProperty("state").Number("value"));
        Assert.Equal(_committed.Keys.Order(), firstArrivals.OrderBy(received => received.Key));
        Assert.DoesNotContain(_host.Events, received => received.Edition < _committed[(received.Key, received.Value)]);
    }

    private object Definition()
    {
        const int timeoutSeconds = UnreliableHost.TimeoutSeconds;
        object[] steps =
        [
            new { name = "reserve", @do = Post("reserve"), undo = Post("release"), timeoutSeconds },
            new { name = "pay", @class = "pivot", @do = Post("pay"), timeoutSeconds },
        ];
        return new { input = new { }, steps };

        object Post(string action) => new { url = _host.Url + "/sagas/{{id}}/" + action, refusedStatuses = (int[])[422] };
    }

    private Task<JsonElement> SubscribeAsync(string name, int edition, object to)
    {
        var events = new { kind = "entity/counter", types = new[] { "changed" }, prefix = PrefixOf(edition) };
        return CallAsync(HttpMethod.Put, $"subscriptions/{name}", new { events, to, timeoutSeconds = UnreliableHost.TimeoutSeconds });
    }

    private Task<JsonElement> UntilAsync(string path, Func<JsonElement, bool> condition)
        => Eventually.ReadAsync(() => CallAsync(HttpMethod.Get, path), condition, $"{path} has settled", Patience);

    /// <summary>Asks the silos in turn, and repeats the request while the cluster recovers.</summary>
    private async Task<JsonElement> CallAsync(HttpMethod method, string path, object? body = null)
    {
        (string, string)[] headers = method == HttpMethod.Post ? [("Idempotency-Key", $"{Guid.NewGuid()}")] : [];
        var (status, answer) = await Eventually.ReadAsync(
            () => _silos[_calls++ % _silos.Count].Http.SendAsync(method, $"/v1/{path}", body, headers),
            reply => reply.Status is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout),
            $"{method} {path} is answered",
            Patience);
        Assert.True((int)status < 300, $"{method} {path} answered {status}: {answer}");
        return answer;
    }
}
