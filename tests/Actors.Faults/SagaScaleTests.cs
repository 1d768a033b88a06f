using System.Diagnostics;
using System.Text.Json;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Faults;

/// <summary>Many sagas on one silo and PostgreSQL. ACTORS_SAGAS sets their number.</summary>
public sealed class SagaScaleTests
{
    private const int Steps = 7;
    private static readonly int Count = int.TryParse(Environment.GetEnvironmentVariable("ACTORS_SAGAS"), out var count) ? count : 500;

    // Several pages, however small the run is.
    private static readonly int PageSize = Math.Clamp(Count / 5, 1, 1000);

    // Often enough to kill a small run halfway, and seldom enough not to slow down a large one.
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(Math.Clamp(Count / 10, 20, 2000));

    private readonly Stopwatch _phase = Stopwatch.StartNew();

    [Fact]
    [AlwaysRun]
    [Seconds(45)]
    [SagaScenario(10, 44, 45, 72, 74, 76, 77)]
    public async Task Sagas_that_are_all_due_at_once_survive_a_kill_get_stuck_and_are_all_retried()
    {
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var database = await postgres.CreateDatabaseAsync("actors", Cancel);
        await using var silo = await NodeProcess.StartSiloAsync(
            new Dictionary<string, string> { ["Actors:Storage:Provider"] = "Postgres", ["ConnectionStrings:actors-postgres"] = database }, Cancel);
        var http = silo.Http;
        await http.OkAsync(HttpMethod.Put, "/v1/saga-definitions/many/versions/1", Definition());
        await Parallel.ForAsync(0, Count, new ParallelOptions { MaxDegreeOfParallelism = 64 },
            async (i, _) => await http.OkAsync(HttpMethod.Put, $"/v1/sagas/many/{i}", new { input = new { } }));
        Report($"{Count} sagas started");

        // All delays end while no silo runs.
        silo.Kill();
        await using var source = NpgsqlDataSource.Create($"{database};Command Timeout=0");
        await using var due = source.CreateCommand("update actors.record set due_at = now(), state = jsonb_set(state::jsonb, '{retryAt}', to_jsonb(now()))::text where kind = 'saga/many'");
        await due.ExecuteNonQueryAsync(Cancel);
        await silo.StartAsync(Cancel);
        await UntilAsync(http, "stuck", Count / 10);
        silo.Kill();
        await silo.StartAsync(Cancel);
        await UntilAsync(http, "stuck", Count);
        Report("all stuck at their last step");

        await http.OkAsync(HttpMethod.Put, "/v1/entities/document/missing", new { });
        for (var cursor = ""; cursor is not null;)
        {
            var page = await RepeatAsync(http, HttpMethod.Post, $"/v1/sagas/actions/retry?limit={PageSize}{cursor}");
            cursor = page.TryGetProperty("nextCursor", out var next) ? $"&cursor={Uri.EscapeDataString(next.GetString()!)}" : null;
        }

        await UntilAsync(http, "completed", Count);
        Report("all retried and completed");
        Assert.Equal(Count, Value(await http.OkAsync(HttpMethod.Get, "/v1/entities/counter/hot")));
        var counters = await http.AllAsync($"/v1/entities/counter?prefix=own-&view=full&limit={PageSize}");
        Assert.Equal(Count, counters.Count(counter => Value(counter) == Steps));
        Assert.Equal(Count, (await http.AllAsync($"/v1/sagas?status=completed&limit={PageSize}")).Count);
        Report("all counters and sagas listed");

        static long Value(JsonElement counter) => counter.GetProperty("state").Number("value");
    }

    /// <summary>A delay, steps on a counter of its own, one on a counter of all, and one that is refused until a document exists.</summary>
    private static object Definition()
    {
        object[] steps =
        [
            new { name = "wait", delaySeconds = 86_400 },
            .. Enumerable.Range(0, Steps).Select(i => new { name = $"own-{i}", @do = Add("own-{{id}}", 1), undo = Add("own-{{id}}", -1) }),
            new { name = "hot", @class = "pivot", @do = Add("hot", 1) },
            new { name = "last", @class = "retriable", @do = new { entity = "document", id = "missing", command = "patch", body = new { value = new { } } } },
        ];
        return new { input = new { }, steps };

        static object Add(string id, int amount) => new { entity = "counter", id, command = "add", body = new { amount } };
    }

    private static async Task UntilAsync(HttpClient http, string status, int count)
    {
        var (reached, since) = (0L, Stopwatch.StartNew());
        while (reached < count)
        {
            await Task.Delay(PollInterval, Cancel);
            var counts = (await RepeatAsync(http, HttpMethod.Get, "/v1/sagas/count")).GetProperty("byStatus");
            if (counts.Number(status) > reached) since.Restart();
            reached = counts.Number(status);
            Assert.True(counts.Number("compensated") == 0 && since.Elapsed < TimeSpan.FromMinutes(3), $"The sagas do not become {status}: {counts}");
        }
    }

    /// <summary>A silo with such a backlog sheds load, and callers repeat their requests.</summary>
    private static async Task<JsonElement> RepeatAsync(HttpClient http, HttpMethod method, string path)
    {
        for (var tries = 0; ; tries++)
        {
            var (status, body) = await http.SendAsync(method, path);
            if ((int)status == 200) return body;
            Assert.True((int)status == 503 && tries < 60, $"{method} {path} answered {(int)status}: {body}");
            Console.WriteLine($"{method} {path.Split('?')[0]}: {body.Text("code")}");
            await Task.Delay(TimeSpan.FromSeconds(1), Cancel);
        }
    }

    private void Report(string what)
    {
        Console.WriteLine($"{_phase.Elapsed.TotalSeconds,6:F0} s: {what}");
        _phase.Restart();
    }
}
