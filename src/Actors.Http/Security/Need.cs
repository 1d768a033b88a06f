using Actors.Records;
using Actors.Subscriptions;
using Microsoft.AspNetCore.Http;

namespace Actors.Security;

/// <summary>What a request needs.</summary>
/// <param name="Area">One of the constants.</param>
/// <param name="Verb">What is done.</param>
/// <param name="Names">The name, or the beginning of all names that the request is about.</param>
/// <param name="IsPrefix">Whether it is about all names that begin with <paramref name="Names"/>.</param>
internal sealed record Need(string Area, Verb Verb, string Names, bool IsPrefix)
{
    internal const string Cluster = "cluster";
    internal const string Entities = "entities";
    internal const string Groups = "groups";
    internal const string Locks = "locks";
    internal const string Outboxes = "outboxes";
    internal const string RateLimits = "rate-limits";
    internal const string Roles = "roles";
    internal const string Sagas = "sagas";
    internal const string Schedules = "schedules";
    internal const string Services = "services";
    internal const string Sessions = "sessions";
    internal const string Signals = "signals";
    internal const string Subscriptions = "subscriptions";

    /// <summary>Whether a right for any name is enough.</summary>
    internal bool IsForAnyName { get; init; }

    /// <summary>For a list: a caller with only some rights in this area may ask too. The endpoint leaves out all other items.</summary>
    internal string? NarrowsTo { get; init; }

    /// <summary>The one table from operation to need. An operation that it lacks is refused to everyone.</summary>
    private static readonly Dictionary<string, Func<HttpRequest, Need>> Table = new(StringComparer.Ordinal)
    {
        ["DescribeCluster"] = One(Cluster, Verb.See),
        ["DescribeStore"] = One(Cluster, Verb.See),
        ["GetOverview"] = One(Cluster, Verb.See),
        ["ListFindings"] = One(Cluster, Verb.See),

        // The answer depends only on the name, and does not say whether the record exists.
        ["LocateRecord"] = One(Cluster, Verb.See),
        ["AddDatabase"] = One(Cluster, Verb.Operate),
        ["DrainDatabase"] = One(Cluster, Verb.Operate),
        ["RemoveDatabase"] = One(Cluster, Verb.Operate),
        ["GiveUpDatabases"] = One(Cluster, Verb.Operate),
        ["CancelStorePlan"] = One(Cluster, Verb.Operate),
        ["ResumeStore"] = One(Cluster, Verb.Operate),

        ["AcquireLock"] = One(Locks, Verb.Write, "name"),
        ["RenewLock"] = One(Locks, Verb.Write, "name"),
        ["ReleaseLock"] = One(Locks, Verb.Write, "name"),
        ["ConvertLock"] = One(Locks, Verb.Write, "name"),
        ["CheckLock"] = One(Locks, Verb.See, "name"),
        ["DescribeLock"] = One(Locks, Verb.See, "name"),
        ["ListLockHistory"] = One(Locks, Verb.See, "name"),
        ["ListLockWaiters"] = One(Locks, Verb.See, "name"),
        ["ListLocks"] = Many(Locks, Verb.See),
        ["SetLockPermits"] = One(Locks, Verb.Operate, "name"),
        ["RevokeLock"] = One(Locks, Verb.Operate, "name"),
        ["BreakLock"] = One(Locks, Verb.Operate, "name"),

        ["AcquirePermits"] = One(RateLimits, Verb.Write, "name"),

        ["Campaign"] = One(Roles, Verb.Write, "role"),
        ["Resign"] = One(Roles, Verb.Write, "role"),
        ["Proclaim"] = One(Roles, Verb.Write, "role"),
        ["DescribeRole"] = One(Roles, Verb.See, "role"),
        ["ObserveRole"] = One(Roles, Verb.See, "role"),
        ["GetRolePolicy"] = One(Roles, Verb.See, "role"),
        ["ListTerms"] = One(Roles, Verb.See, "role"),
        ["ListRoles"] = Many(Roles, Verb.See),
        ["BreakTerm"] = One(Roles, Verb.Operate, "role"),
        ["HandOverRole"] = One(Roles, Verb.Operate, "role"),
        ["SetRolePolicy"] = One(Roles, Verb.Operate, "role"),

        ["HeartbeatMember"] = OfGroup,
        ["LeaveGroup"] = OfGroup,
        ["DescribeGroup"] = One(Groups, Verb.See, "group"),
        ["ListGroups"] = Many(Groups, Verb.See),

        ["OpenSession"] = One(Sessions, Verb.Write),
        ["RenewSession"] = One(Sessions, Verb.Write, "id"),
        ["EndSession"] = One(Sessions, Verb.Write, "id"),
        ["ListSessionNotes"] = One(Sessions, Verb.Write, "id"),

        // It shows what its caller does.
        ["DescribeSession"] = One(Sessions, Verb.Write, "id"),
        ["ListSessions"] = Many(Sessions, Verb.Operate),

        ["PutDocument"] = One(Entities, Verb.Write, "type", "id"),
        ["PatchDocument"] = One(Entities, Verb.Write, "type", "id"),
        ["DeleteDocument"] = One(Entities, Verb.Write, "type", "id"),
        ["ExecuteCommand"] = One(Entities, Verb.Write, "type", "id"),
        ["GetEntity"] = One(Entities, Verb.Read, "type", "id"),
        ["ObserveEntity"] = One(Entities, Verb.Read, "type", "id"),

        // The names are in the body, so the endpoints check each item too.
        ["ReadBatch"] = _ => new Need(Entities, Verb.Read, "", IsPrefix: true) { IsForAnyName = true },
        ["ExecuteBatch"] = _ => new Need(Entities, Verb.Write, "", IsPrefix: true) { IsForAnyName = true },
        ["ListEntities"] = Many(Entities, Verb.Read, "type"),

        // The count of a query reveals states, and names the entities that cannot be read.
        ["CountEntities"] = request => Many(Entities, IsQuery(request) ? Verb.Read : Verb.See, "type")(request),
        ["ListTimers"] = One(Entities, Verb.Read, "type", "id"),
        ["ActOnTimer"] = One(Entities, Verb.Operate, "type", "id"),
        ["ListEntityTypes"] = Narrowing(One(Cluster, Verb.See), Entities),

        ["StartSaga"] = One(Sagas, Verb.Start, "definition", "id"),
        ["DescribeSaga"] = One(Sagas, Verb.See, "definition", "id"),
        ["ObserveSaga"] = One(Sagas, Verb.See, "definition", "id"),
        ["GetSagaPlan"] = One(Sagas, Verb.See, "definition", "id"),
        ["GetSagaResult"] = One(Sagas, Verb.Read, "definition", "id"),
        ["ListSagaHistory"] = One(Sagas, Verb.Read, "definition", "id"),
        ["ListSagas"] = SomeSagas(Verb.See),
        ["CountSagas"] = SomeSagas(Verb.See),
        ["SignalSaga"] = One(Signals, Verb.Write, "definition", "name", "id"),
        ["ActOnSaga"] = One(Sagas, Verb.Operate, "definition", "id"),
        ["ActOnSagas"] = SomeSagas(Verb.Operate),
        ["ListSagaDefinitions"] = Narrowing(One(Cluster, Verb.See), Sagas),
        ["GetSagaDefinition"] = request => new Need(Sagas, Verb.Read, $"{request.RouteValues["definition"]}/", IsPrefix: true),

        // Its steps leave the cluster, or are commands to anything.
        ["PutSagaDefinition"] = One(Right.All, Verb.Write),

        // New sagas then get the steps of an earlier version.
        ["DeleteSagaDefinition"] = One(Right.All, Verb.Write),

        // A job is a saga, and has no rights of its own.
        ["EnqueueJob"] = One(Sagas, Verb.Start, "name", "id"),
        ["EnqueueJobByKey"] = One(Sagas, Verb.Start, "name", "id"),
        ["DescribeJob"] = One(Sagas, Verb.See, "name", "id"),
        ["ObserveJob"] = One(Sagas, Verb.See, "name", "id"),
        ["ListJobs"] = SomeSagas(Verb.See, "name"),
        ["CountJobs"] = SomeSagas(Verb.See, "name"),
        ["ActOnJob"] = One(Sagas, Verb.Operate, "name", "id"),
        ["ActOnJobClass"] = request => new Need(Sagas, Verb.Operate, $"{request.RouteValues["name"]}/", IsPrefix: true),
        ["RetryJobs"] = SomeSagas(Verb.Operate, "name"),
        ["CancelJobs"] = SomeSagas(Verb.Operate, "name"),

        // It has no data of any job, and shows what needs attention, like the overview.
        ["ListJobClasses"] = Narrowing(One(Cluster, Verb.See), Sagas),

        ["DescribeSchedule"] = One(Schedules, Verb.See, "name"),
        ["ListSchedules"] = Many(Schedules, Verb.See),
        ["ActOnSchedule"] = One(Schedules, Verb.Operate, "name"),
        ["DeleteSchedule"] = One(Schedules, Verb.Operate, "name"),

        // Its runs are commands to anything.
        ["PutSchedule"] = One(Right.All, Verb.Write),

        ["PurgeEntity"] = One(Entities, Verb.Purge, "type", "id"),
        ["PurgeSaga"] = One(Sagas, Verb.Purge, "definition", "id"),
        ["PurgeSagas"] = SomeSagas(Verb.Purge),

        // Anything can have the tag.
        ["PurgeTag"] = One(Right.All, Verb.Purge),

        ["DescribeSubscription"] = One(Subscriptions, Verb.See, "name"),
        ["ListSubscriptions"] = Narrowing(Many(Subscriptions, Verb.See), Subscriptions),
        ["ActOnSubscription"] = One(Subscriptions, Verb.Operate, "name"),
        ["PullEvents"] = One(Subscriptions, Verb.Write, "name"),
        ["AcknowledgeEvents"] = One(Subscriptions, Verb.Write, "name"),
        ["DeleteSubscription"] = One(Subscriptions, Verb.Operate, "name"),

        // Its events leave the cluster, or become commands to anything.
        ["PutSubscription"] = One(Right.All, Verb.Write),

        // The list is a part of what needs attention, like the overview. The endpoint checks who may read the errors' texts.
        ["ListOutboxes"] = Narrowing(One(Cluster, Verb.See), Outboxes),
        ["ActOnOutboxMessage"] = One(Outboxes, Verb.Operate, "name"),

        ["FollowEvents"] = request => Events(request, request.Query["prefix"].ToString(), isPrefix: true),
        ["ListEvents"] = History,

        // A service cannot publish keys for another one, or use up its tokens.
        ["PublishServiceKey"] = One(Services, Verb.Write, "name"),
        ["DeleteServiceKey"] = One(Services, Verb.Write, "name"),
        ["ListServiceKeys"] = One(Services, Verb.See, "name"),
        ["AcceptServiceToken"] = One(Services, Verb.Write, "name"),

        // Callers can only grant what they have.
        ["CreateToken"] = One(Cluster, Verb.Operate),
        ["ListTokens"] = One(Cluster, Verb.Operate),
        ["RevokeToken"] = One(Cluster, Verb.Operate),
    };

    /// <summary>Returns what a request needs, or null if nobody may send it.</summary>
    internal static Need? Of(string operation, HttpRequest request) => Table.TryGetValue(operation, out var need) ? need(request) : null;

    /// <summary>Returns what reading an event of one record needs.</summary>
    internal static Need OfEvent(string kind, string key) => OfEvents(kind, key, isPrefix: false);

    /// <summary>The need for the whole of what it is a part of: for a signal, that is its saga.</summary>
    internal Need ToWhole()
    {
        if (Area != Signals) return this;
        var sagas = Names.Split('/', 3) switch
        {
            [var definition, _, var id] => $"{definition}/{id}",
            [var definition, _] => $"{definition}/",
            _ => Names,
        };
        return this with { Area = Sagas, Names = sagas };
    }

    /// <summary>The smallest right that covers it.</summary>
    internal Right ToRight() => new(Area, Verb, IsPrefix ? $"{Names}*" : Names);

    private static Func<HttpRequest, Need> One(string area, Verb verb, params string[] route) => request
        => new Need(area, verb, string.Join('/', route.Select(part => request.RouteValues[part])), IsPrefix: route.Length == 0);

    private static Func<HttpRequest, Need> Narrowing(Func<HttpRequest, Need> whole, string area)
        => request => whole(request) with { NarrowsTo = area };

    private static bool IsQuery(HttpRequest request) => request.Query.ContainsKey("where") || request.Query.ContainsKey("orderBy");

    /// <summary>A member of the group of a subscription gets its events.</summary>
    private static Need OfGroup(HttpRequest request) => $"{request.RouteValues["group"]}" is var name && name.StartsWith(SubscriptionRules.GroupPrefix, StringComparison.Ordinal)
        ? new Need(Subscriptions, Verb.Operate, name[SubscriptionRules.GroupPrefix.Length..], IsPrefix: false)
        : new Need(Groups, Verb.Write, name, IsPrefix: false);

    private static Func<HttpRequest, Need> Many(string area, Verb verb, params string[] route) => request
        => new Need(area, verb, string.Concat(route.Select(part => $"{request.RouteValues[part]}/")) + request.Query["prefix"], IsPrefix: true);

    /// <summary>The prefix is that of the ids, so without a definition the request is about all sagas.</summary>
    private static Func<HttpRequest, Need> SomeSagas(Verb verb, string parameter = "definition") => request => new Need(
        Sagas,
        verb,
        request.Query[parameter] is [{ Length: > 0 } definition] ? $"{definition}/{request.Query["prefix"]}" : "",
        IsPrefix: true);

    private static Need History(HttpRequest request) => request.Query["key"].ToString() is { Length: > 0 } key
        ? Events(request, key, isPrefix: false)
        : Events(request, request.Query["prefix"].ToString(), isPrefix: true);

    private static Need Events(HttpRequest request, string keys, bool isPrefix) => OfEvents($"{request.Query["kind"]}", keys, isPrefix);

    private static Need OfEvents(string kinds, string keys, bool isPrefix)
    {
        var kind = kinds.Split('/', 2);
        if (kind is [GrainTypes.Entity, var entity] && SecurityEntities.Contains(entity)) return new Need(Cluster, Verb.Operate, "", IsPrefix: true);
        var area = kind[0] switch
        {
            // Tokens and keys are entities too.
            GrainTypes.Entity when kind.Length == 2 => Entities,
            GrainTypes.Lock => Locks,
            GrainTypes.PartitionGroup => Groups,
            GrainTypes.Role => Roles,
            GrainTypes.Saga => Sagas,
            GrainTypes.Schedule => Schedules,
            GrainTypes.Session => Sessions,
            GrainTypes.Subscription => Subscriptions,
            _ => Right.All,
        };
        return (area, kind) switch
        {
            (Entities or Sagas, [_, var type]) => new Need(area, Verb.Read, $"{type}/{keys}", isPrefix),
            (Sagas or Right.All, _) => new Need(area, Verb.Read, "", IsPrefix: true),
            _ => new Need(area, Verb.Read, keys, isPrefix),
        };
    }
}
