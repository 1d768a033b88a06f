using System.Net.Http.Json;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Requests;

/// <summary>A service with durable counters behind HTTP. Each caller has counters of its own, so that no side waits for a row.</summary>
internal abstract class RequestSide(string name, HttpClient http)
{
    internal const int Steps = 3;
    internal const int CountersPerCaller = 4;

    private long _added;

    internal string Name => name;

    /// <summary>Null if the side runs in the process of the load.</summary>
    internal virtual ServerProcess? Process => null;

    protected HttpClient Http => http;

    internal abstract bool Offers(RequestWork work);

    /// <summary>Does the work once, and waits until it is durable.</summary>
    internal async Task RunAsync(RequestWork work, int caller, long call)
        => Interlocked.Add(ref _added, await AddAsync(work, caller, call));

    internal abstract Task<Meters> ReadMetersAsync(CancellationToken cancellationToken);

    /// <exception cref="InvalidOperationException">The database lacks an acknowledged addition, or has one twice.</exception>
    internal async Task VerifyAsync(CancellationToken cancellationToken)
    {
        var stored = await SumAsync(cancellationToken);
        if (stored != _added) throw new InvalidOperationException($"{name}: {_added} additions were acknowledged, and {stored} stored.");
    }

    /// <summary>Returns how much the work has added to the counters.</summary>
    protected abstract Task<int> AddAsync(RequestWork work, int caller, long call);

    protected abstract Task<long> SumAsync(CancellationToken cancellationToken);

    protected static string CounterOf(int caller, long call) => $"{caller}-{call % CountersPerCaller}";

    protected async Task<string> SendAsync(HttpMethod method, string path, object? body = null, (string Name, string Value)? header = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body) };
        if (header is { } one) request.Headers.TryAddWithoutValidation(one.Name, one.Value);
        if (request.Content is { } content) await content.LoadIntoBufferAsync();
        using var response = await http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? text : throw new InvalidOperationException($"{name}: {method} {path}: {text}");
    }

    protected static (string, string) NewKey() => ("Idempotency-Key", Guid.NewGuid().ToString("N"));

    /// <summary>The compiled methods, the commits and the allocated bytes so far. Null if the side does not count them.</summary>
    internal sealed record Meters(double Compilations, double? Commits = null, double? Bytes = null);
}
