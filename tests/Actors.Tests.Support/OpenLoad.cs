using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json;

namespace Actors.Tests.Support;

/// <summary>What the requests of an <see cref="OpenLoad"/> are.</summary>
public enum LoadWork
{
    Commands,

    /// <summary>Batches of 100 commands, each for another counter.</summary>
    Batches,

    /// <summary>Sagas of three steps, whose callers wait for their ends.</summary>
    Sagas,

    /// <summary>The same sagas, whose callers only start them.</summary>
    SagaStarts,
}

/// <summary>Adds to counters over HTTP at a rate that does not depend on the responses, as the users of a web application do.</summary>
public sealed class OpenLoad(HttpClient http, LoadWork work)
{
    private const int BatchSize = 100;
    private const int Steps = 3;
    private const int Counters = 1024;
    private const int BatchCounters = 20_000;
    private const int RepeatDistance = 50;

    // Each open request has a socket. This is far more than a silo admits by default, and less than it accepts.
    private const int OpenMax = 6000;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<(long Request, int Item), bool> _done = [];
    private readonly ConcurrentQueue<string> _wrong = [];
    private long _requests;
    private long _acknowledged;
    private long _refused;

    /// <summary>Every request with such a number repeats an earlier one, under its key. 0 for none.</summary>
    public int RepeatsEvery { get; init; }

    /// <summary>How much one request adds to the counters.</summary>
    public int AdditionsPerRequest => work switch
    {
        LoadWork.Commands => 1,
        LoadWork.Batches => BatchSize,
        _ => Steps,
    };

    /// <summary>The additions that were sent.</summary>
    public long Offered => Interlocked.Read(ref _requests) * AdditionsPerRequest;

    /// <summary>The acknowledged additions, each counted once.</summary>
    public long Acknowledged => Interlocked.Read(ref _acknowledged);

    /// <summary>The requests and items that were refused as they may be: as overloaded, with nothing done.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>All other responses.</summary>
    public IReadOnlyCollection<string> Wrong => _wrong;

    /// <summary>Defines the saga. Call this once for each store.</summary>
    public static async Task DefineAsync(HttpClient http, CancellationToken cancellationToken)
    {
        object[] steps =
        [
            new { name = "first", @do = Call(0, 1), undo = Call(0, -1) },
            new { name = "second", @do = Call(1, 1), undo = Call(1, -1) },
            new { name = "third", @class = "pivot", @do = Call(2, 1) },
        ];
        using var body = Json(JsonSerializer.Serialize(new { input = new { counter = "string" }, steps }));
        using var response = await http.PutAsync("/v1/saga-definitions/load/versions/1", body, cancellationToken);
        response.EnsureSuccessStatusCode();

        static object Call(int step, int amount)
            => new { entity = "counter", id = $"load-{{{{input.counter}}}}-{step}", command = "add", body = new { amount } };
    }

    /// <summary>Sends requests until it is stopped, and returns when all are answered.</summary>
    /// <param name="perSecond">Returns the present rate of requests.</param>
    /// <param name="stop">Ends the sending.</param>
    public async Task OfferAsync(Func<double> perSecond, CancellationToken stop)
    {
        var open = new List<Task>();
        var last = Stopwatch.GetTimestamp();
        for (var owed = 0.0; !stop.IsCancellationRequested;)
        {
            await Task.Delay(Tick, CancellationToken.None);
            var now = Stopwatch.GetTimestamp();

            // A stall of this process must not end in a burst that it then cannot send either.
            owed += perSecond() * Math.Min(Stopwatch.GetElapsedTime(last, now).TotalSeconds, 0.25);
            last = now;
            open.RemoveAll(request => request.IsCompletedSuccessfully);
            for (; owed >= 1; owed--)
            {
                if (open.Count < OpenMax) open.Add(SendNextAsync());
            }
        }

        await Task.WhenAll(open);
    }

    /// <summary>Lets callers send one request after another until it is stopped. That shows the capacity.</summary>
    public Task SaturateAsync(int callers, CancellationToken stop) => Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
    {
        while (!stop.IsCancellationRequested) await SendNextAsync();
    }));

    private static StringContent Json(string text) => new(text, Encoding.UTF8, "application/json");

    private async Task SendNextAsync()
    {
        var number = Interlocked.Increment(ref _requests);
        if (RepeatsEvery > 0 && number % RepeatsEvery == 0) number = Math.Max(1, number - RepeatDistance);
        using var request = RequestOf(number);
        try
        {
            using var response = await http.SendAsync(request);
            Judge(number, response, await response.Content.ReadAsStringAsync());
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            _wrong.Enqueue($"{work}: {exception.Message}");
        }
    }

    private HttpRequestMessage RequestOf(long number)
    {
        var request = work switch
        {
            LoadWork.Commands => Create(HttpMethod.Post, $"/v1/entities/counter/load-{number % Counters}/commands/add", """{"amount":1}"""),
            LoadWork.Batches => Create(HttpMethod.Post, "/v1/batch/execute", $$"""{"items":[{{string.Join(',', Items())}}]}"""),
            _ => Create(HttpMethod.Put, $"/v1/sagas/load/{work}-{number}", $$$"""{"input":{"counter":"{{{number % Counters}}}"}}"""),
        };
        if (work is LoadWork.Commands or LoadWork.Batches) request.Headers.Add("Idempotency-Key", $"{work}-{number}");
        if (work == LoadWork.Sagas) request.Headers.Add("Prefer", "wait=60");
        return request;

        static HttpRequestMessage Create(HttpMethod method, string path, string body) => new(method, path) { Content = Json(body) };

        IEnumerable<string> Items() => Enumerable.Range(0, BatchSize)
            .Select(item => ((number * BatchSize) + item) % BatchCounters)
            .Select(counter => $$$"""{"type":"counter","id":"load-item-{{{counter}}}","command":"add","body":{"amount":1}}""");
    }

    private void Judge(long number, HttpResponseMessage response, string text)
    {
        if (!response.IsSuccessStatusCode)
        {
            var saysWhen = response.StatusCode == HttpStatusCode.ServiceUnavailable && response.Headers.RetryAfter is not null;
            CountRefusal(saysWhen, text);
        }
        else if (work == LoadWork.Batches)
        {
            JudgeItems(number, JsonElement.Parse(text).GetProperty("items"));
        }
        else if (work != LoadWork.Sagas || text.Contains("\"status\":\"completed\"", StringComparison.Ordinal))
        {
            Acknowledge(number, item: 0, AdditionsPerRequest);
        }
        else
        {
            _wrong.Enqueue($"{work}: not completed: {text}");
        }
    }

    private void JudgeItems(long number, JsonElement items)
    {
        foreach (var (index, item) in items.EnumerateArray().Index())
        {
            if (item.GetProperty("status").GetInt32() == 200) Acknowledge(number, index, additions: 1);
            else CountRefusal(item.GetProperty("problem").TryGetProperty("retryAfterSeconds", out _), item.GetRawText());
        }
    }

    private void CountRefusal(bool saysWhen, string problem)
    {
        if (saysWhen && problem.Contains("\"code\":\"overloaded\"", StringComparison.Ordinal)) Interlocked.Increment(ref _refused);
        else _wrong.Enqueue($"{work}: {problem}");
    }

    private void Acknowledge(long number, int item, int additions)
    {
        if (RepeatsEvery == 0 || _done.TryAdd((number, item), true)) Interlocked.Add(ref _acknowledged, additions);
    }
}
