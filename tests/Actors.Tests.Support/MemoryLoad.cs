using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.Json;

namespace Actors.Tests.Support;

/// <summary>Gives a node more records than fit into its heap, while a lock with a short lease is held on it.</summary>
public sealed class MemoryLoad(HttpClient http, int callers = 64, int leaseSeconds = 5)
{
    private const string Lock = "/v1/locks/memory-load";

    private static readonly TimeSpan RefusedMax = TimeSpan.FromSeconds(60);

    private readonly ConcurrentQueue<string> _faults = [];
    private long _refused;

    /// <summary>Every answer that was neither a success nor <c>overloaded</c>, and every loss of the lock.</summary>
    public IReadOnlyCollection<string> Faults => _faults;

    /// <summary>How many requests were answered with <c>overloaded</c>, and repeated.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>The longest time from sending one renewal to the answer to the next.</summary>
    public TimeSpan RenewalGapMax { get; private set; }

    public Task PutDocumentsAsync(int count, int bytes, CancellationToken cancellationToken)
    {
        var body = $$"""{"text":"{{new string('x', bytes)}}"}""";
        return RunAsync(
            count, i => SendAsync(HttpMethod.Put, $"/v1/entities/document/{bytes}-{i}", body, cancellationToken), cancellationToken);
    }

    /// <summary>Reads what <see cref="PutDocumentsAsync"/> has written.</summary>
    public Task GetDocumentsAsync(int count, int bytes, CancellationToken cancellationToken) => RunAsync(
        count,
        async i =>
        {
            var text = await SendAsync(HttpMethod.Get, $"/v1/entities/document/{bytes}-{i}", null, cancellationToken);
            if (text?.Length < bytes) _faults.Enqueue($"The document {i} came back with {text.Length} characters.");
        },
        cancellationToken);

    /// <summary>Reads the first page of documents many times.</summary>
    public Task ListDocumentsAsync(int count, CancellationToken cancellationToken)
        => RunAsync(count, _ => SendAsync(HttpMethod.Get, "/v1/entities/document?view=full", null, cancellationToken), cancellationToken);

    public async Task RunSagasAsync(int count, CancellationToken cancellationToken)
    {
        var steps = string.Join(',', "abc".Select(name => $$$$"""
            {"name":"{{{{name}}}}","do":{"entity":"counter","id":"{{{{name}}}}-{{input.key}}","command":"add","body":{"amount":1}},
             "undo":{"entity":"counter","id":"{{{{name}}}}-{{input.key}}","command":"add","body":{"amount":-1}}}
            """));
        var definition = $$"""{"input":{"key":"string"},"steps":[{{steps}}]}""";
        await SendAsync(HttpMethod.Put, "/v1/saga-definitions/memory-load/versions/1", definition, cancellationToken);
        await RunAsync(count, RunSagaAsync, cancellationToken);

        async Task RunSagaAsync(int i)
        {
            var path = $"/v1/sagas/memory-load/{i}";
            await SendAsync(HttpMethod.Put, path, $$$"""{"input":{"key":"{{{i % 256}}}"}}""", cancellationToken);
            var result = await SendAsync(HttpMethod.Get, $"{path}/result", null, cancellationToken);
            if (result?.Contains("\"completed\"", StringComparison.Ordinal) is false) _faults.Enqueue($"The saga {i} is {result}");
        }
    }

    /// <summary>Acquires and releases locks that all have different names.</summary>
    public Task UseLocksAsync(int count, CancellationToken cancellationToken) => RunAsync(
        count,
        async i =>
        {
            var leases = $"/v1/locks/used-{i}/leases";
            var grant = await SendAsync(HttpMethod.Post, leases, """{"owner":"load","ttlSeconds":600}""", cancellationToken);
            if (grant is not null) await SendAsync(HttpMethod.Delete, $"{leases}/{LeaseOf(grant)}", null, cancellationToken);
        },
        cancellationToken);

    private static string LeaseOf(string grant) => JsonElement.Parse(grant).GetProperty("leaseId").GetString()!;

    private async Task RunAsync(int count, Func<int, Task> work, CancellationToken cancellationToken)
    {
        var sent = Stopwatch.GetTimestamp();
        var request = $$"""{"owner":"load","ttlSeconds":{{leaseSeconds}}}""";
        if (await SendAsync(HttpMethod.Post, $"{Lock}/leases", request, cancellationToken) is not { } grant) return;

        var next = -1;
        var load = Task.WhenAll(Enumerable.Range(0, callers).Select(_ => Task.Run(WorkAsync, cancellationToken)));
        await HoldAsync($"{Lock}/leases/{LeaseOf(grant)}", sent, load, cancellationToken);
        await load;

        async Task WorkAsync()
        {
            for (var i = Interlocked.Increment(ref next); i < count && _faults.IsEmpty; i = Interlocked.Increment(ref next)) await work(i);
        }
    }

    private async Task HoldAsync(string lease, long sent, Task load, CancellationToken cancellationToken)
    {
        while (!load.IsCompleted)
        {
            await Task.WhenAny(load, Task.Delay(TimeSpan.FromSeconds(leaseSeconds / 3.0), cancellationToken));
            var sending = Stopwatch.GetTimestamp();
            if (await SendAsync(HttpMethod.Put, lease, null, cancellationToken) is null) return;
            RenewalGapMax = TimeSpan.FromTicks(Math.Max(RenewalGapMax.Ticks, Stopwatch.GetElapsedTime(sent).Ticks));
            sent = sending;
        }

        await SendAsync(HttpMethod.Delete, lease, null, cancellationToken);
    }

    /// <summary>Repeats a request while the node is overloaded. Returns the body of a success, or null after a fault.</summary>
    private async Task<string?> SendAsync(HttpMethod method, string path, string? body, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            using var request = new HttpRequestMessage(method, path);
            if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
            if (path.EndsWith("/result", StringComparison.Ordinal)) request.Headers.Add("Prefer", "wait=50");
            using var response = await http.SendAsync(request, cancellationToken);
            var text = await response.Content.ReadAsStringAsync(cancellationToken);
            if (response.IsSuccessStatusCode) return text;

            var isOverloaded = response.StatusCode == HttpStatusCode.ServiceUnavailable
                && text.Contains("\"overloaded\"", StringComparison.Ordinal);
            if (!isOverloaded || Stopwatch.GetElapsedTime(started) > RefusedMax)
            {
                _faults.Enqueue($"{method} {path}: {(int)response.StatusCode} {text}");
                return null;
            }

            Interlocked.Increment(ref _refused);
            await Task.Delay(response.Headers.RetryAfter!.Delta!.Value * (0.5 + Random.Shared.NextDouble()), cancellationToken);
        }
    }
}
