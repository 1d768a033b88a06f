using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Actors.Tests.Support.Histories;

/// <summary>Puts and deletes a document, and reads it at every level through servers that each have their own cache.</summary>
public sealed class ReadWorkload(int seed, IReadOnlyList<HttpClient> servers, Func<bool> hasEnded)
{
    private static readonly TimeSpan ShortAge = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongAge = TimeSpan.FromMinutes(1);

    private readonly string _id = $"reads-{seed}";

    public ReadHistory History { get; } = new();

    /// <summary>Whether readers name versions, or only an age. Versions refresh the caches, which hides too old copies.</summary>
    public required bool HasSessions { get; init; }

    public string Level => HasSessions ? "version" : "age";

    public Task RunAsync() => Task.WhenAll(
        Task.Run(WriteAsync),
        Task.Run(() => ReadAsync("linearizable", 1, TimeSpan.Zero, hasSession: false)),
        Task.Run(() => ReadAsync(Level, 2, HasSessions ? LongAge : ShortAge, HasSessions)),
        Task.Run(() => ReadAsync(Level, 3, HasSessions ? LongAge : ShortAge, HasSessions)));

    private async Task WriteAsync()
    {
        var random = new Random(seed);
        while (!hasEnded())
        {
            var state = History.NextState;
            var exists = random.Next(6) > 0;
            var began = ReadHistory.Now;
            object body = exists ? new { value = new { state } } : new { };
            var item = new { type = "document", id = _id, command = exists ? "put" : "delete", body, idempotencyKey = $"{state}" };
            var batch = new { items = new[] { item } };
            var outcome = await Eventually.ReadAsync(() => SendItemAsync(random, "execute", batch), answer => answer is not null);
            History.Add(new ReadHistory.Change(began, ReadHistory.Now, exists));

            // Not always, so that the other readers find copies that are behind.
            var readsBack = HasSessions && random.Next(2) == 0;
            if (readsBack) await ReadOnceAsync(random, "own write", LongAge, (long)outcome!["version"]!, "writer", ownChange: state);
            await Task.Delay(random.Next(30));
        }
    }

    private async Task ReadAsync(string level, int reader, TimeSpan maxAge, bool hasSession)
    {
        var random = new Random(seed + reader);
        var session = hasSession ? $"reader {reader}" : null;
        var seen = 0L;
        while (!hasEnded())
        {
            // A fresh read now and then gives the session a version that the caches do not have yet.
            var age = hasSession && random.Next(5) == 0 ? TimeSpan.Zero : maxAge;
            seen = await ReadOnceAsync(random, level, age, hasSession ? seen : null, session) ?? seen;
            await Task.Delay(random.Next(15));
        }
    }

    /// <summary>Returns the version, 0 for absence, or null if the read has failed.</summary>
    private async Task<long?> ReadOnceAsync(
        Random random, string level, TimeSpan maxAge, long? minVersion, string? session, int ownChange = 0)
    {
        var began = ReadHistory.Now;
        var answer = random.Next(2) == 0 ? await GetAsync(random, maxAge, minVersion) : await SendItemAsync(
            random, "read", new { maxAgeSeconds = maxAge.TotalSeconds, items = new[] { new { type = "document", id = _id, minVersion } } });
        if (answer is null) return null;

        var entity = answer["entity"];
        var state = (int?)entity?["state"]!["state"];
        History.Add(new ReadHistory.Read(level, began, ReadHistory.Now, maxAge, state, session, ownChange));
        return (long?)entity?["version"] ?? 0;
    }

    private async Task<JsonNode?> GetAsync(Random random, TimeSpan maxAge, long? minVersion)
    {
        var query = FormattableString.Invariant($"maxAgeSeconds={maxAge.TotalSeconds}");
        if (minVersion is not null) query += $"&minVersion={minVersion}";
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/v1/entities/document/{_id}?{query}");
        var (status, body) = await SendAsync(random, request);
        return Settled(status, new JsonObject { ["entity"] = status == 200 ? body : null });
    }

    private async Task<JsonNode?> SendItemAsync(Random random, string route, object batch)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/batch/{route}") { Content = JsonContent.Create(batch) };
        var (status, body) = await SendAsync(random, request);
        if (Settled(status, body)?["items"]![0] is not { } outcome) return null;
        return Settled((int)outcome["status"]!, outcome);
    }

    private static JsonNode? Settled(int status, JsonNode? answer) => status switch
    {
        200 or 404 => answer,
        503 or 504 => null,
        _ => throw new InvalidOperationException($"Unexpected status {status}: {answer}"),
    };

    private async Task<(int Status, JsonNode? Body)> SendAsync(Random random, HttpRequestMessage request)
    {
        try
        {
            using var response = await servers[random.Next(servers.Count)].SendAsync(request);
            return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync()));
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            // The server was killed.
            return (503, null);
        }
    }
}
