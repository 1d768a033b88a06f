using System.Collections.Immutable;
using Actors.Erasure;
using Actors.Feed;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Subscriptions;

/// <summary>The kinds of records that have events, and the types of those events. Never remove one: stored events may have it.</summary>
internal static class EventCatalog
{
    private const string SagaDefined = "saga-defined";
    private const string SagaDefinitionDeleted = "saga-definition-deleted";

    internal static ImmutableArray<EventKind> Kinds { get; } =
    [
        new(GrainTypes.Entity, Types: [], Part: "type"),
        new(GrainTypes.JobClass, [.. Audited("job-class-")]),
        new(GrainTypes.Lock, ["lock-expired", "lock-overheld", "lock-revoked", "lock-session-ended", .. Audited("lock-")]),
        new(GrainTypes.PartitionGroup, ["member-joined", "member-left", "member-expired", "partitions-assigned", "partitions-revoking"]),
        new(PurgeRequest.Kind, [.. Audited("purge-")]),
        new(GrainTypes.Role, ["leader-elected", "leader-resigned", "leader-expired", "leader-yield-requested", .. Audited("leader-")]),
        new(
            GrainTypes.Saga,
            [
                "saga-started", "saga-waiting", "saga-compensating", "saga-stuck", "saga-completed", "saga-compensated",
                .. Audited("saga-").Except([SagaDefined, SagaDefinitionDeleted]),
            ],
            Part: "definition"),
        new(GrainTypes.SagaDefinition, [SagaDefined, SagaDefinitionDeleted]),
        new(GrainTypes.Schedule, ["schedule-run-failed", "schedule-run-skipped", "schedule-runs-missed", .. Audited("schedule-")]),
        new(GrainTypes.Session, ["session-ended", "session-expired"]),
        new(GrainTypes.Stream, Types: [], Part: "namespace"),
        new(
            GrainTypes.Subscription,
            ["subscription-stopped", "event-dead-lettered", "event-refused", .. Audited("subscription-"), .. Audited("event-")]),
    ];

    /// <summary>Returns why no event can ever match a selection, or null if one can.</summary>
    internal static async Task<Refusal?> ValidateAsync(EventSelection events, StoreListings store, CancellationToken cancellationToken)
    {
        // Without a kind, every type can match: entities choose their own.
        if (events.Kind is not { } kind) return null;
        var group = kind.Split('/')[0];
        if (Kinds.FirstOrDefault(one => one.Name == group) is { } known)
        {
            return known.Includes(kind) ? ValidateTypes(known, events.Types, isGroup: kind == group) : UnknownKind(kind);
        }

        // A program can write records and events of its own kinds to the store.
        var exists = await HasRecordsAsync(new RecordQuery { Kind = kind })
            || await HasRecordsAsync(new RecordQuery { Kind = $"{kind}/", KindIsPrefix = true });
        return exists ? null : UnknownKind(kind);

        async Task<bool> HasRecordsAsync(RecordQuery query)
            => (await store.AskAsync(one => one.PageAsync(query with { Limit = 1 }, cancellationToken))).Records.Count > 0;
    }

    private static Refusal? ValidateTypes(EventKind kind, ImmutableArray<string> types, bool isGroup)
    {
        if (types.IsEmpty || kind.Types.IsEmpty) return null;
        if (kind.Name == GrainTypes.Saga && types.Any(type => MayBeOfSaga(kind, type, isGroup))) return null;
        if (AuditEvents.Expand(types).Intersect(kind.Types).Any()) return null;
        return new Refusal(
            ActorsErrorCode.InvalidRequest,
            $"The kind '{kind.Name}' has no events of the type {Quote(types)}. Use {Quote(kind.Types)}, or no types for all.");
    }

    /// <summary>Sagas emit types of their own. For all sagas, one such as "completed" rather means the built-in type.</summary>
    private static bool MayBeOfSaga(EventKind sagas, string type, bool isGroup)
    {
        if (type == FeedEvent.PurgedType) return true;
        if (isGroup && sagas.Types.Contains(LocalStepRules.BuiltInEventPrefix + type)) return false;
        return LocalStepRules.ValidateEvent(type) is null;
    }

    private static Refusal UnknownKind(string kind)
    {
        var kinds = Kinds.Select(one => one.Part is null ? one.Name : $"{one.Name}/{{{one.Part}}}");
        var hint = Names.ValidateType("kind", kind) is null ? $" For the entity type '{kind}', use 'entity/{kind}'." : "";
        return new Refusal(
            ActorsErrorCode.InvalidRequest,
            $"No events have this kind.{hint} The kinds are {Quote(kinds)}, in lower case. The part before a '/' selects the whole group.");
    }

    private static IEnumerable<string> Audited(string prefix)
        => AuditEvents.Types.Where(type => type.StartsWith(prefix, StringComparison.Ordinal));

    private static string Quote(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));
}

/// <summary>A kind of record that has events, or a group of such kinds.</summary>
/// <param name="Name">The kind, or the group.</param>
/// <param name="Types">The types of its events; empty if users choose them.</param>
/// <param name="Part">For a group, what follows the '/'; otherwise null.</param>
internal sealed record EventKind(string Name, ImmutableArray<string> Types, string? Part = null)
{
    internal bool Includes(string kind) => kind.Split('/') switch
    {
        [var name] => name == Name,
        [var name, var part] => name == Name && Part is not null && Names.ValidateType(Part, part) is null,
        _ => false,
    };
}
