using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Locks;
using Actors.Records;

namespace Actors.Upgrades;

/// <summary>Rewrites the state of a lock of 0.1.0. Other states keep their meaning.</summary>
internal static class LegacyLocks
{
    private static readonly string[] Signs = ["\"history\":[[", "\"handedOverEarly\":", "\"noted\":"];

    // The grace period is over by any clock.
    private static readonly LockRevocation Withdrawn = new(
        "It was promised by an early hand-off before the upgrade. Acquire the lock again.",
        DateTimeOffset.UnixEpoch,
        DateTimeOffset.UnixEpoch);

    internal static string Upgrade(string json)
    {
        if (!Signs.Any(sign => json.Contains(sign, StringComparison.Ordinal))) return json;

        var state = JsonNode.Parse(json)!.AsObject();
        if (state.Remove("handedOverEarly", out var leases))
        {
            foreach (var promised in leases!.AsArray().Skip(1)) promised!["revocation"] = ToNode(Withdrawn);
            state["holders"] = leases;
        }

        foreach (var holder in state["holders"]!.AsArray())
        {
            if (holder!.AsObject().Remove("noted", out var noted)) holder["isLossNotified"] = noted;
        }

        if (state["history"] is JsonArray and [JsonArray, ..] history)
        {
            state["history"] = ToNode(history.Select(entry => ReadEnded(entry!.AsArray())));
        }

        return state.ToJsonString();
    }

    private static EndedLease ReadEnded(JsonArray entry) => new()
    {
        LeaseId = (string)entry[0]!,
        Owner = (string)entry[1]!,
        FencingToken = (long)entry[2]!,
        AcquiredAt = DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds((long)entry[3]!),
        EndedAt = DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds((long)entry[4]!),
        How = (LockEnd)(int)entry[5]!,
        Mode = (LockMode)(int)entry[6]!,
        Reason = (string?)entry.ElementAtOrDefault(7),
    };

    private static JsonNode? ToNode<T>(T value) => JsonSerializer.SerializeToNode(value, StateJson.Options);
}
