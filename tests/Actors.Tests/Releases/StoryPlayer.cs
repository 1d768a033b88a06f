using System.Collections.Concurrent;
using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json.Nodes;
using Actors.Tests.Support;

namespace Actors.Tests.Releases;

/// <summary>Sends the requests of recorded stories to a node, and compares its responses.</summary>
internal sealed class StoryPlayer(HttpClient http, string? ownerToken = null)
{
    // Many stories wait ten seconds for the leases of a dead subscriber, and each request costs processor time.
    private const int QuickTries = 10;
    private static readonly TimeSpan SlowPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The numbers that the steps have named so far.</summary>
    internal ConcurrentDictionary<string, long> Learned { get; } = new();

    /// <summary>Plays the stories whose data has not expired. Fails with the first difference of each.</summary>
    internal async Task PlayAsync(IReadOnlyDictionary<string, Story> stories)
    {
        var today = DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);
        var current = stories.Where(story => story.Value.Until is null || story.Value.Until >= today).ToList();
        Assert.NotEmpty(current);

        var results = await Task.WhenAll(current.Select(story => FindDifferenceAsync(story.Key, story.Value)));
        var failures = results.OfType<string>().ToList();
        Assert.True(failures.Count == 0, $"{failures.Count} of {current.Count} stories fail:\n{string.Join('\n', failures)}");
    }

    private async Task<string?> FindDifferenceAsync(string name, Story story)
    {
        var kept = "";
        string Fill(string text) => text.Replace("{kept}", kept, StringComparison.Ordinal);
        JsonNode? FillNumber(JsonNode? body) => body?.ToJsonString() is { } json && json.Contains("{kept}", StringComparison.Ordinal)
            ? JsonNode.Parse(json.Replace("\"{kept}\"", kept, StringComparison.Ordinal))
            : body;
        foreach (var written in story.Steps)
        {
            var step = written with
            {
                Send = ToCurrentRoute(Fill(written.Send)),
                Headers = written.Headers?.ToDictionary(header => header.Key, header => Fill(header.Value)),
                Body = FillNumber(written.Body),
            };
            var tries = 0;
            try
            {
                var difference = await Eventually.ReadAsync(
                    async () =>
                    {
                        if (++tries > QuickTries) await Task.Delay(SlowPause, TestContext.Current.CancellationToken);
                        return await CompareAsync(step, value => kept = value);
                    },
                    found => found is null || !MayChange(step, found),
                    "the response matches");
                if (difference is not null) return $"{name}: {step.Send}: {difference}";
            }
            catch (TimeoutException exception)
            {
                return $"{name}: {step.Send}: {exception.Message}";
            }
        }

        return null;
    }

    // Recordings are never edited, and those up to 0.7.0 have the earlier route of the count.
    private static string ToCurrentRoute(string request)
        => request.Replace("/v1/entities/document/count?", "/v1/entity-types/document/count?", StringComparison.Ordinal);

    // On a busy machine, a silo can run out of time for a read.
    private static bool MayChange(StoryStep step, string difference)
    {
        var isRead = step.Send.StartsWith("GET ", StringComparison.Ordinal);
        var isLate = difference.StartsWith("the status is 503", StringComparison.Ordinal)
            || difference.StartsWith("the status is 504", StringComparison.Ordinal);
        return step.WithinSeconds > 0 || (isRead && isLate);
    }

    private async Task<string?> CompareAsync(StoryStep step, Action<string> keep)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var request = CreateRequest(await ConfirmExpiredDoubtAsync(step));
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        if ((int)response.StatusCode != step.Status)
        {
            return $"the status is {(int)response.StatusCode}, not {step.Status}: {await response.Content.ReadAsStringAsync(cancel)}";
        }

        if (step.Has is null && step.Learns is null) return null;
        var body = await response.Content.ReadAsStreamAsync(cancel);
        var actual = step.Events > 0
            ? await ReadEventsAsync(body, step.Events, cancel)
            : await JsonNode.ParseAsync(body, cancellationToken: cancel);
        if (JsonPattern.Differences(step.Has ?? new JsonObject(), actual).FirstOrDefault() is { } difference) return difference;

        if (step.Keeps is { } member) keep($"{actual!["items"]![0]![member]}");
        foreach (var (name, path) in step.Learns ?? []) Learned[name] = (long)path.Split('.').Aggregate(actual!, Descend);
        return null;
    }

    private static JsonNode Descend(JsonNode parent, string name) => int.TryParse(name, out var index) ? parent[index]! : parent[name]!;

    /// <summary>When a recorded doubt has expired, only an operator who names its step can repeat the call.</summary>
    private async Task<StoryStep> ConfirmExpiredDoubtAsync(StoryStep step)
    {
        const string Retry = "/actions/retry";
        var retriesSaga = step.Send.StartsWith("POST /v1/sagas/", StringComparison.Ordinal)
            && step.Send.EndsWith(Retry, StringComparison.Ordinal);
        if (!retriesSaga || step.WithinSeconds == 0) return step;

        using var request = CreateRequest(step with { Send = $"GET {step.Send["POST ".Length..^Retry.Length]}", Body = null });
        using var response = await http.SendAsync(request, Cancel);
        var saga = JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancel))!;
        if ($"{saga["error"]?["code"]}" != "doubt-expired") return step;
        return step with { Body = new JsonObject { ["notExecuted"] = $"{saga["step"]}" } };
    }

    private HttpRequestMessage CreateRequest(StoryStep step)
    {
        var words = step.Send.Split(' ', 2);
        var request = new HttpRequestMessage(new HttpMethod(words[0]), words[1]);
        foreach (var (name, value) in step.Headers ?? []) request.Headers.TryAddWithoutValidation(name, value);
        if (ownerToken is not null) request.Headers.Authorization ??= new("Bearer", ownerToken);
        if (step.Body is not null) request.Content = new StringContent(step.Body.ToJsonString(), Encoding.UTF8, "application/json");
        return request;
    }

    private static async Task<JsonNode> ReadEventsAsync(Stream body, int count, CancellationToken cancel)
    {
        var events = SseParser.Create(body).EnumerateAsync(cancel).Take(count).Select(item => JsonNode.Parse(item.Data));
        return new JsonArray(await events.ToArrayAsync(cancel));
    }
}
