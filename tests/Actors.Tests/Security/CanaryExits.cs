using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.Feed;
using Actors.Tests.Sagas;
using Actors.Tests.Support;

namespace Actors.Tests.Security;

/// <summary>Collects all that a node shows or sends. Each text begins with the name of its exit.</summary>
/// <param name="node">The node.</param>
/// <param name="events">The ids of all its events, in order.</param>
internal sealed partial class CanaryExits(GuardedSagaNode node, string[] events)
{
    /// <summary>The parameters with which an answer contains most.</summary>
    private static readonly string[] Most = ["after=", "view=full", "token=1"];

    /// <summary>What <see cref="CanaryEntrances"/> has created. All other names are 1.</summary>
    private static readonly Dictionary<string, string[]> Subjects = new()
    {
        ["{type}"] = ["vault", "document", "payment"],
        ["{definition}"] = ["place-order", "json"],
        ["jobs/{name}"] = ["jobs/combination"],
        ["schedules/{name}"] = ["schedules/command", "schedules/saga"],
        ["subscriptions/{name}"] = ["subscriptions/webhook", "subscriptions/pull", "subscriptions/dead", "subscriptions/command"],
    };

    internal static async Task<CanaryExits> OfAsync(GuardedSagaNode node)
    {
        var feed = await node.Host.Client.Events.ReadAsync(new ReadFeed { After = "", Limit = 1000 }, Cancel);
        return new CanaryExits(node, [.. feed.Events.Select(one => $"{one.Id}")]);
    }

    /// <summary>Sends every GET of the OpenAPI document, so a new route is covered without a change here.</summary>
    internal async Task<List<string>> GetAllAsync(string token)
    {
        var document = JsonNode.Parse(await node.Host.Http.GetStringAsync("/openapi/v1.json", Cancel))!;
        List<string> answers = [];
        foreach (var (template, operations) in document["paths"]!.AsObject())
        {
            if (operations!["get"] is not { } operation) continue;
            var known = operation["parameters"]?.AsArray().Select(parameter => (string)parameter!["name"]!).ToHashSet() ?? [];
            var query = string.Join('&', Most.Where(parameter => known.Contains(parameter.Split('=')[0])));
            if (template == "/v1/store/location") query = "kind=saga/place-order&key=1";
            foreach (var path in PathsOf(template)) answers.Add($"{path}: {await GetAsync($"{path}?{query}", token)}");
        }

        Assert.True(answers.Count > 40, $"Only {answers.Count} routes were found.");
        return answers;
    }

    internal async Task<List<string>> ReceiveAllAsync()
    {
        await Eventually.HoldsAsync(() => HasAllEvents(Received()));
        return Received();

        List<string> Received()
            => [.. node.Service.Requests.Where(request => request.Path == "/all").Select(request => $"webhook: {request.Body}")];
    }

    internal async Task<List<string>> PullAllAsync()
    {
        List<string> pulled = [];
        await Eventually.HoldsAsync(async () =>
        {
            var batch = (await node.OkAsync("POST subscriptions/pull/pull", "{'max':100}"))["events"]!.AsArray();
            if (batch.Count == 0) return false;
            pulled.Add($"pull: {batch}");
            var ids = string.Join(',', batch.Select(one => $"'{one!["id"]}'"));
            await node.OkAsync("POST subscriptions/pull/acknowledge", $"{{'handled':[{ids}]}}");
            return HasAllEvents(pulled);
        });
        return pulled;
    }

    private static IEnumerable<string> PathsOf(string template) => Subjects
        .Where(subject => template.Contains(subject.Key, StringComparison.Ordinal))
        .SelectMany(subject => subject.Value.Select(name => template.Replace(subject.Key, name, StringComparison.Ordinal)))
        .DefaultIfEmpty(template)
        .Select(path => Parameter().Replace(path, "1"));

    private bool HasAllEvents(List<string> texts) => events.All(id => texts.Any(text => text.Contains(id, StringComparison.Ordinal)));

    /// <summary>Reads an answer. The feed is read up to its last event, and another stream up to its first.</summary>
    private async Task<string> GetAsync(string path, string token)
    {
        using var response = await node.Host.Http.RequestStreamAsync(HttpMethod.Get, path, TestHttp.Bearer(token));
        Assert.True((int)response.StatusCode is not (400 or 401 or 500), $"{path}: {response.StatusCode}");
        if (response.Content.Headers.ContentType?.MediaType != "text/event-stream") return await response.Content.ReadAsStringAsync(Cancel);

        var last = path.StartsWith("/v1/events", StringComparison.Ordinal) ? events[^1] : "data:";
        var text = new StringBuilder();
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(Cancel));
        while (await reader.ReadLineAsync(deadline.Token) is { } line)
        {
            text.AppendLine(line);
            if (line.Contains(last, StringComparison.Ordinal)) break;
        }

        return text.ToString();
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Parameter();
}
