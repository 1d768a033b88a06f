using System.Text.Json;
using System.Text.Json.Nodes;
using Actors;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Entities.Documents;
using Actors.Leaders;
using Yarp.ReverseProxy;

namespace Gateway;

/// <summary>Runs in one of the gateways. Takes the traffic from a canary when more than a quarter of its responses are failures.</summary>
internal sealed partial class CanaryGuard(ActorsClient actors, IProxyStateLookup proxy, ILogger<CanaryGuard> logger) : ILeaderService
{
    private const int ResponsesMin = 20;
    private const double FailureRateMax = 0.25;

    private static readonly JsonNodeOptions AnyCase = new() { PropertyNameCaseInsensitive = true };

    private readonly EntityHandle<Document> _routes = actors.Entities.Get<Document>("routes");

    public async Task RunAsync(LeaderContext context, CancellationToken stopping)
    {
        Tally? start = null;
        long? checkedVersion = null;
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        while (await timer.WaitForNextTickAsync(stopping))
        {
            if (await _routes.DescribeAsync(stopping) is not { State.Value.ValueKind: JsonValueKind.Object } document) continue;
            var routes = JsonObject.Create(document.State.Value, AnyCase)!;
            if (document.Version != checkedVersion && MetadataOf(routes, "canary")?["Release"] is null) LogUnguarded(document.Version);
            checkedVersion = document.Version;
            if (ReleaseWithTraffic() is not { } release) continue;

            // What happened under other routes does not count.
            var now = await ReadAsync(document.Version, release, stopping);
            if (start?.Version != now.Version || start.Release != now.Release) start = now;
            var (responses, failures) = (now.Responses - start.Responses, now.Failures - start.Failures);
            if (responses < ResponsesMin) continue;

            start = now;
            if (failures <= responses * FailureRateMax) continue;
            if (!TryTakeTraffic(routes, release)) LogStuck(release);
            else if (await TryPutAsync(routes, document.Version, stopping)) LogRolledBack(release, failures, responses);
        }
    }

    /// <summary>Asks YARP, which keeps older routes while it refuses those of the document.</summary>
    private string? ReleaseWithTraffic()
    {
        if (!proxy.TryGetCluster("app", out var cluster)) return null;
        if (!cluster.Destinations.TryGetValue("canary", out var canary)) return null;
        if (WeightedPolicy.WeightOf(canary.Model.Config) == 0) return null;
        return canary.Model.Config.Metadata?.GetValueOrDefault("Release");
    }

    private static bool TryTakeTraffic(JsonObject routes, string release)
    {
        var canary = MetadataOf(routes, "canary");
        if (canary?["Release"]?.ToString() != release || !HasWeight(canary)) return false;
        canary["Weight"] = 0;
        if (DestinationsOf(routes)!.Any(destination => HasWeight(MetadataOf(routes, destination.Key)))) return true;

        // The canary had all the traffic.
        if (MetadataOf(routes, "stable") is not { } stable) return false;
        stable["Weight"] = 100;
        return true;
    }

    private static bool HasWeight(JsonObject? metadata) => metadata?["Weight"]?.ToString() is not (null or "0");

    private static JsonObject? MetadataOf(JsonObject routes, string destination) => Find(DestinationsOf(routes), destination, "Metadata");

    private static JsonObject? DestinationsOf(JsonObject routes) => Find(routes, "Clusters", "app", "Destinations");

    private static JsonObject? Find(JsonObject? root, params string[] path)
        => path.Aggregate(root, (parent, name) => parent?[name] as JsonObject);

    private async Task<bool> TryPutAsync(JsonObject routes, long version, CancellationToken stopping)
    {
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
        return new Tally(version, release, failures + await CountAsync(CanaryCounters.Successes(release)), failures);

        async Task<long> CountAsync(string counter)
            => (await actors.Entities.Get<Counter>(counter).DescribeAsync(stopping))?.State.Value ?? 0;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Rolled back the release '{Release}': {Failures} of {Responses} responses failed.")]
    private partial void LogRolledBack(string release, long failures, long responses);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "No canary is guarded: version {Version} of the routes has no Clusters.app.Destinations.canary.Metadata.Release.")]
    private partial void LogUnguarded(long version);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The release '{Release}' fails and still gets requests. Correct the routes: YARP refuses them, or they lack 'stable'.")]
    private partial void LogStuck(string release);

    private sealed record Tally(long Version, string Release, long Responses, long Failures);
}
