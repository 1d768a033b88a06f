using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Entities;

/// <summary>The record of an entity: the user's state and what the grain needs to know.</summary>
internal sealed record EntityState
{
    /// <summary>The status of rows that have an entity.</summary>
    internal const string Present = "present";

    /// <summary>The status of rows without an entity, which only keep receipts, fences, sends or the time of a purge.</summary>
    internal const string Absent = "absent";

    internal static RecordType<EntityState> Type { get; } = new()
    {
        Facets = EntityMachine.Facets,
        ReservedBytes = entity => entity.TimersAndSends.Count(timer => timer.Failure is null) * StoredTimer.FailureBytes,
        OwnerOf = EntityOwners.Of,
        LatestFormat = 6,
        NeedsEnvelope = entity => entity.Timers is not null || entity.Sends is not null || entity.OwnTtl == Timeout.InfiniteTimeSpan,
        Upgrade = (entity, row, _) => LegacyEntities.Upgrade(entity, row),
        FindBreach = EntityInvariants.FindBreach,
    };

    /// <summary>
    /// Keeps release 0.3.0 from dropping the sends, 0.4.0 from taking a signal for a start, 0.5.0 from dropping a context, and 0.6.0
    /// from running a delayed job at once. It must be the first member of the row.
    /// </summary>
    [JsonPropertyOrder(-1)]
    public int? Format => Sends switch
    {
        _ when Sends?.Exists(send => send.Job is not null) is true => 6,
        _ when Timers?.Exists(HasContext) is true => 5,
        null => null,
        _ when Sends.Exists(HasContext) => 5,
        _ when Sends.Exists(send => send.IsSignal) => 4,
        _ => 3,
    };

    /// <summary>The user's state; null if the entity does not exist, and the row is <see cref="Absent"/>.</summary>
    public EntityValue? State { get; init; }

    /// <summary>
    /// The version of the last change, which callers see and compare. The row's own version also rises when only a receipt, a fence or a
    /// due time is written.
    /// </summary>
    public long Version { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>The tenant that owns the entity, or null. A deleted entity keeps it until its sends are delivered.</summary>
    public string? Tenant { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset UpdatedAt { get; init; }

    /// <summary>When the entity expires; null if it never does.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The time to live that a command has set; null if that of the type applies, and infinite if it was removed.</summary>
    public TimeSpan? OwnTtl { get; init; }

    /// <summary>
    /// The due time that the store has. It can be too early: a sweeper that finds the row then corrects it. So a sliding expiry does not
    /// need an index write for each command.
    /// </summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>The highest token that the entity has received for each fence; null if there was none.</summary>
    public ImmutableSortedDictionary<string, long>? Fences { get; init; }

    /// <summary>When the entity was last purged; null if it was not, or that is forgotten. Sends from before then are refused.</summary>
    public DateTimeOffset? PurgedAt { get; init; }

    /// <inheritdoc cref="TimerList"/>
    public ImmutableList<StoredTimer>? Timers { get; init; }

    /// <inheritdoc cref="SendList"/>
    public ImmutableList<StoredSend>? Sends { get; init; }

    /// <summary>What operators see as the entity's timers.</summary>
    internal IEnumerable<StoredTimer> TimersAndSends => Sends is null ? Timers ?? [] : (Timers ?? []).Concat(Sends);

    /// <summary>When the next timer fires or the entity expires; null if neither will happen.</summary>
    internal DateTimeOffset? OwnDueAt => HasTimerBeforeExpiry() ? Timers![0].NextAt : ExpiresAt;

    /// <summary>When the next timer fires, a send is tried, or the entity expires; null if none of that will happen.</summary>
    internal DateTimeOffset? NextDueAt
    {
        get
        {
            var own = OwnDueAt;
            if (Sends is null) return own;
            var send = SendList.Heads(Sends).Min(head => head.NextAt);
            return own < send ? own : send;
        }
    }

    /// <summary>
    /// Whether the entity exists at the given time. It does not expire before the timers that were due in its lifetime have fired.
    /// </summary>
    internal bool IsLive(DateTimeOffset now) => State is not null && (!(ExpiresAt <= now) || HasTimerBeforeExpiry());

    /// <summary>Makes the row due exactly at <see cref="NextDueAt"/>.</summary>
    internal (EntityState State, DueChange Due) DueNext(DateTimeOffset now) => DueOn(NextDueAt, now);

    /// <summary>Sets <see cref="DueAt"/>, and returns the change of the row's due time.</summary>
    internal (EntityState State, DueChange Due) DueOn(DateTimeOffset? at, DateTimeOffset now) => (
        this with { DueAt = at },
        at is { } due ? DueChange.In(due - now) : DueChange.Never);

    private static bool HasContext(StoredTimer timer) => timer.Context.Count > 0;

    private bool HasTimerBeforeExpiry() => Timers?.Exists(timer => !(ExpiresAt < timer.DueAt)) is true;
}
