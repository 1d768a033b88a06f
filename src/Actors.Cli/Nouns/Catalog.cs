using static Actors.Cli.Nouns.Place;

namespace Actors.Cli.Nouns;

/// <summary>All nouns and verbs, and the requests that they are.</summary>
internal static class Catalog
{
    private static readonly Part Prefix = new(Query, "prefix", "Only names that begin with this.");
    private static readonly Part Tag = new(Query, "tag", "Only those with this tag.");
    private static readonly Part Reason = new(Text, "reason", "Why, for the others.") { Required = true };
    private static readonly Part SeekTarget = new(
        Text, "to", "A time, the cursor of an event, '' for the oldest event that is kept, or 'next' to skip all stored events.")
    { Required = true };

    private static readonly Part Why = new(Text, "reason", "Why, for the history.");
    private static readonly Part Term = new(IfMatch, "term", "The term that you want to end. [default: the current one]") { Current = "term" };
    private static readonly Part Version = new(IfMatch, "version", "Only if this is still the version.");

    internal static IReadOnlyList<Part> SagaFilters { get; } =
    [
        new(Query, "definition", "Only sagas of this definition."),
        new(Query, "prefix", "Only sagas whose id begins with this."),
        new(Query, "step", "Only sagas that are at this step."),
        new(Query, "code", "Only sagas whose error has this code."),
        new(Query, "from", "Only sagas that were started at this time or later, such as 2026-12-21T08:00:00Z.", "startedFrom"),
        new(Query, "before", "Only sagas that were started before this time.", "startedBefore"),
        Tag,
    ];

    internal static IReadOnlyList<Noun> All { get; } =
    [
        new(
            "lock", "Locks: one holder at a time.", [new("NAME", "name", "/locks?prefix=")],
            "name state holder=holders.owner token=holders.fencingToken since=holders.acquiredAt waiting",
            new("list", "Lists locks.", "GET /locks", Prefix, new(Query, "state", "Only locks in this state. 'contended' means that somebody waits.") { Words = ["free", "held", "contended"] }) { Items = "items" },
            new("get", "Shows a lock: who holds it, who waits, and who held it before.", "GET /locks/{NAME}?include=waiters,history"),
            new("revoke", "Asks the holder to release the lock. After the grace period it can no longer renew its lease.", "POST /locks/{NAME}/revocations",
                Reason, Token(Number, "fencingToken"), new(Seconds, "grace", "How long the holder has to finish its work.", "graceSeconds") { Required = true }),
            new("break", "Takes the lock away at once. The holder may still be working.", "DELETE /locks/{NAME}/holder", Reason, Token(IfMatch))),
        new(
            "role", "Roles: one leader at a time.", [new("ROLE", "role", "/roles?prefix=")],
            "role leader term since=leaders.since value",
            new("list", "Lists roles.", "GET /roles", Prefix) { Items = "items" },
            new("get", "Shows a role: who leads it, and who is ready to take over.", "GET /roles/{ROLE}"),
            new("terms", "Lists the latest terms, newest first.", "GET /roles/{ROLE}/terms") { Items = "items", Columns = "term leader from to end reason" },
            new("handover", "Asks the leader to finish its work and resign.", "POST /roles/{ROLE}/handovers",
                Reason, Term, new(Text, "successor", "The waiting candidate that leads next. [default: by the policy of the role]")),
            new("end", "Ends the leader's term at once. The leader may still be working.", "DELETE /roles/{ROLE}/leader", Reason, Term)),
        new(
            "entity", "Entities: durable state with a single writer.", [new("TYPE", "type", "/entity-types"), new("ID", "id", "/entities/{TYPE}?prefix=")],
            "id version state tags updated=updatedAt",
            new("types", "Lists the types and their commands.", "GET /entity-types") { Items = "items", Columns = "type commands=commands.name" },
            new("list", "Lists the entities of a type.", "GET /entities/{TYPE}", Prefix, Tag,
                new(Query, "where", "Only those that match, such as 'city in (Berlin, Oslo) and free > 0'. The type needs an index."),
                new(Query, "order-by", "Sorts by an indexed member, such as 'placedAt desc'.", "orderBy")) { Items = "items" },
            new("get", "Shows an entity.", "GET /entities/{TYPE}/{ID}"),
            new("timers", "Lists the timers of an entity, and its pending sends.", "GET /entities/{TYPE}/{ID}/timers")
            {
                Items = "items",
                Columns = "name command target due=dueAt error=failure.code attempts=failure.attempts detail=failure.detail",
            },
            new("retry-timer", "Tries a failed timer again now.", "POST /entities/{TYPE}/{ID}/timers/{TIMER}/actions/retry", Why),
            new("cancel-timer", "Removes a timer without firing it.", "POST /entities/{TYPE}/{ID}/timers/{TIMER}/actions/cancel", Why),
            PurgeVerbs.Entity,
            DocumentVerbs.Put,
            DocumentVerbs.Patch,
            new("send", "Sends a command to an entity, and prints its reply.", "POST /entities/{TYPE}/{ID}/commands/{COMMAND}", Version) { Json = "" }),
        new(
            "saga", "Sagas: steps that all complete, or are undone.", [new("DEFINITION", "definition", "/saga-definitions"), new("ID", "id", "/sagas?definition={DEFINITION}")],
            "definition id status step error=error.code doubt=inDoubt started=startedAt updated=updatedAt waits=waitsFor",
            new("definitions", "Lists the definitions and their steps.", "GET /saga-definitions") { Items = "items", Columns = "definition version steps=steps.name" },
            new("define", "Adds a version of a definition in JSON.", "PUT /saga-definitions/{DEFINITION}/versions/{VERSION}")
            {
                Json = "",
                Warnings = "warnings",
            },
            new(
                "delete-definition",
                "Deletes a version of a definition in JSON, if all its sagas have ended.",
                "DELETE /saga-definitions/{DEFINITION}/versions/{VERSION}"),
            new("list", "Lists sagas.", "GET /sagas",
            [
                .. SagaFilters,
                new(Query, "status", "Only sagas with this status.") { Words = ["running", "waiting", "compensating", "stuck", "paused", "completed", "compensated", "terminated"] },
                new(Query, "order", "Sorts by the time of the start instead of by id.") { Words = ["started-first", "started-last"] },
            ]) { Items = "items" },
            new("get", "Shows a saga, with the calls that have no result yet.", "GET /sagas/{DEFINITION}/{ID}") { View = SagaView.Of },
            new("history", "Lists what has happened to a saga.", "GET /sagas/{DEFINITION}/{ID}/history") { Items = "items", Columns = "at step op outcome attempt by code detail item" },
            new("plan", "Lists the steps of a saga, and how far it is with each.", "GET /sagas/{DEFINITION}/{ID}/plan")
            {
                Items = "steps",
                Columns = "name class status group when unless items=items.total done=items.done undone=items.undone item=items.current "
                    + "until continueOn optional hold permits anyOf computedTime event failCode",
            },
            new("start", "Starts a saga. Can be repeated with the same input.", "PUT /sagas/{DEFINITION}/{ID}") { Json = "input" },
            new("signal", "Sends a signal to the step that waits for it.", "POST /sagas/{DEFINITION}/{ID}/signals/{SIGNAL}") { Json = "payload" },
            new(
                "retry",
                "Tries the step again now where the saga is stuck, or waits for its next attempt.",
                "POST /sagas/{DEFINITION}/{ID}/actions/retry",
                new(Text, "not-executed", "Confirms that the calls of this stuck or paused step were not executed.", "notExecuted"),
                new(Flag, "new-key", "With --not-executed: sends the calls with new idempotency keys, after a stored error.", "newKey"),
                Why,
                Version),
            new("pause", "Does and undoes nothing more until the saga is resumed.", "POST /sagas/{DEFINITION}/{ID}/actions/pause", Why, Version),
            new("resume", "Continues after a pause.", "POST /sagas/{DEFINITION}/{ID}/actions/resume", Why, Version),
            new(
                "mark-done",
                "Continues as if the step, or the undo, where the saga is stuck or paused was done.",
                "POST /sagas/{DEFINITION}/{ID}/actions/mark-done",
                new(Place.Json, "result", "The step's reply as JSON, or its file, if later steps need it."),
                new(Text, "step", "Only if the saga is at this step."),
                new(Number, "item", "Only if the saga is at this item of a loop, from 0."),
                Why,
                Version),
            new("cancel", "Undoes the steps that are done, and ends the saga.", "POST /sagas/{DEFINITION}/{ID}/actions/cancel", Why, Version),
            new("compensate", "Undoes the steps of a saga that is stuck at its pivot. Make sure that the pivot was not executed.", "POST /sagas/{DEFINITION}/{ID}/actions/compensate", Reason, Version),
            PurgeVerbs.Saga,
            PurgeVerbs.Sagas,
            new("terminate", "Ends the saga as it is. Nothing is undone.", "POST /sagas/{DEFINITION}/{ID}/actions/terminate", Why, Version)),
        JobVerbs.Noun,
        new(
            "schedule", "Schedules: start a saga or send a command at fixed times.", [new("NAME", "name", "/schedules?prefix=")],
            "name status failing cron zone=timeZone seconds=intervalSeconds next=next.0 last=runs.0.status outcome=runs.0.outcome "
                + "error=runs.0.code orphaned meaning",
            new("list", "Lists schedules.", "GET /schedules", Prefix, Tag) { Items = "items" },
            new("get", "Shows a schedule with its next and last runs.", "GET /schedules/{NAME}"),
            new("runs", "Lists the last runs, newest first.", "GET /schedules/{NAME}")
            {
                Items = "runs",
                Columns = "id due=dueAt status outcome missed code detail",
            },
            new("create", "Creates or replaces a schedule.", "PUT /schedules/{NAME}", Version) { Json = "" },
            new("pause", "Leaves out all occurrences until it is resumed.", "POST /schedules/{NAME}/actions/pause", Why),
            new("resume", "Continues with the next occurrence.", "POST /schedules/{NAME}/actions/resume", Why),
            new("run", "Runs it once now.", "POST /schedules/{NAME}/actions/run", Why) { FindFailure = ScheduleRuns.FindFailure },
            new("delete", "Deletes a schedule. Its sagas continue.", "DELETE /schedules/{NAME}")),
        new(
            "subscription", "Subscriptions: handle events, in order.", [new("NAME", "name", "/subscriptions?prefix=")],
            "name status events=events.types to failed=failed.key reason",
            new("list", "Lists subscriptions.", "GET /subscriptions", Prefix) { Items = "items" },
            new("get", "Shows a subscription: how far it is behind, and what it could not handle.", "GET /subscriptions/{NAME}"),
            new("create", "Creates or replaces a subscription whose events the servers deliver.", "PUT /subscriptions/{NAME}", Version) { Json = "" },
            new("pause", "Handles no more events until it is resumed. They are kept.", "POST /subscriptions/{NAME}/actions/pause", Why, Version),
            new("resume", "Continues after a pause.", "POST /subscriptions/{NAME}/actions/resume", Why, Version),
            new("seek", "Continues at another position. Earlier events are never delivered, including those that wait or have failed.",
                "POST /subscriptions/{NAME}/actions/seek", SeekTarget, Why, Version),
            new("retry", "Tries failed events again.", "POST /subscriptions/{NAME}/actions/retry", new(Text, "event", "The id of one failed event. [default: all]"), Why, Version),
            new("skip", "Gives up a failed event, and continues with those behind it.", "POST /subscriptions/{NAME}/actions/skip",
                new(Text, "event", "The id of the failed event.") { Required = true }, Why, Version),
            new("delete", "Forgets a subscription and its position.", "DELETE /subscriptions/{NAME}")),
        new(
            "token", "Tokens, with which callers show who they are.", [new("ID", "id", "/tokens")],
            "id name can by=createdBy expires=expiresAt",
            new("list", "Lists tokens.", "GET /tokens") { Items = "items" },
            new("create", "Creates a token, and prints it. It cannot be shown again.", "POST /tokens",
                new(Text, "name", "Who will use it.") { Required = true },
                new(Words, "can", "What they may do, such as 'locks:write:orders.* sagas:read:*'.") { Required = true },
                new(Number, "days", "How long it is valid. [default: 90]")),
            new("revoke", "Revokes a token.", "DELETE /tokens/{ID}")),
        new(
            "cluster", "The servers, and how everything is.", [],
            "address status",
            new("list", "Lists the silos.", "GET /cluster") { Items = "silos" },
            new("overview", "Shows how many locks, roles and sagas there are, and what needs attention.", "GET /overview")),
    ];

    private static Part Token(Place place, string? member = null)
        => new(place, "token", "The fencing token of the holder that you mean. [default: the current one]", member) { Current = "holders.fencingToken" };
}
