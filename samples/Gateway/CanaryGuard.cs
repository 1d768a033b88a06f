using System.Text.Json;
using System.Text.Json.Nodes;
using Actors;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Entities.Documents;
using Actors.Leaders;

namespace Gateway;

/// <summary>Runs in one of the gateways. Takes the traffic from a canary when more than a quarter of its responses are failures.</summary>
internal sealed partial class CanaryGuard(ActorsClient actors, ILogger<CanaryGuard> logger) : ILeaderService
{
    private const int ResponsesMin = 20;
    private const double FailureRateMax = 0.25;

    private static readonly JsonNodeOptions AnyCase = new() { PropertyNameCaseInsensitive = true };

    private readonly EntityHandle<Document> _routes = actors.Entities.Get<Document>("routes");

    public async Task RunAsync(LeaderContext context, CancellationToken stopping)
    {
        Tally? start = null;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        while (await timer.WaitForNextTickAsync(stopping))
        {
            if (await _routes.DescribeAsync(stopping) is not { State.Value.ValueKind: JsonValueKind.Object } document) continue;
            var routes = JsonObject.Create(document.State.Value, AnyCase)!;
            if (MetadataOf(routes, "canary") is not { } canary || canary["Weight"]?.ToString() == "0") continue;
            if (canary["Release"]?.ToString() is not { } release) continue;

            // What happened under other routes does not count.
            var now = await ReadAsync(document.Version, release, stopping);
            if (start?.Version != now.Version) start = now;
            var (responses, failures) = (now.Responses - start.Responses, now.Failures - start.Failures);
            if (responses < ResponsesMin) continue;

            start = now;
            if (failures <= responses * FailureRateMax) continue;
            if (await TryRollBackAsync(routes, document.Version, stopping)) LogRolledBack(release, failures, responses);
        }
    }

    private static JsonNode? MetadataOf(JsonNode routes, string destination)
        => routes["Clusters"]?["app"]?["Destinations"]?[destination]?["Metadata"];

    private async Task<bool> TryRollBackAsync(JsonNode routes, long version, CancellationToken stopping)
    {
        if (MetadataOf(routes, "stable") is not { } stable) return false;
        stable["Weight"] = 100;
        MetadataOf(routes, "canary")!["Weight"] = 0;
        try
        {
            var put = new Document.Put(JsonSerializer.SerializeToElement(routes));
            await _routes.ExecuteAsync(put, new ExecuteOptions { IfVersion = version }, stopping);
            return true;
        }
        catch (EntityRefusedException refused) when (refused.Code == ActorsErrorCode.PreconditionFailed)
        {
            // Somebody has changed the routes meanwhile, perhaps to a fixed release.
            return false;
        }
    }

    private async Task<Tally> ReadAsync(long version, string release, CancellationToken stopping)
    {
        var failures = await CountAsync(CanaryCounters.Failures(release));
        return new Tally(version, failures + await CountAsync(CanaryCounters.Successes(release)), failures);

        async Task<long> CountAsync(string counter)
            => (await actors.Entities.Get<Counter>(counter).DescribeAsync(stopping))?.State.Value ?? 0;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Rolled back the release '{Release}': {Failures} of {Responses} responses failed.")]
    private partial void LogRolledBack(string release, long failures, long responses);

    private sealed record Tally(long Version, long Responses, long Failures);
}
