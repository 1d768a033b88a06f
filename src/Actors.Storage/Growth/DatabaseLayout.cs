using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Storage;

/// <summary>What one database holds, and its part in a move. It is stored in <see cref="MetaKeys.Layout"/>. See README.md.</summary>
/// <param name="Version">Rises with every change. 0 if the database has no stored layout.</param>
/// <param name="Held">The units that it owns.</param>
/// <param name="Roster">Its copy of the roster.</param>
internal sealed record DatabaseLayout(long Version, UnitSet Held, Roster Roster)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web) { Converters = { new JsonStringEnumConverter() } };

    public Move? Move { get; init; }

    /// <summary>The last move that a target has taken over from it, in case the target loses that in a failover.</summary>
    public Move? LastGiven { get; init; }

    /// <summary>Units that it does not hold, and whose rows must still be deleted.</summary>
    public UnitSet Remains { get; init; } = UnitSet.Empty;

    /// <summary>The last attempt that it has taken over from each source.</summary>
    public ImmutableDictionary<string, long> Taken { get; init; } = [];

    public ImmutableArray<Handover> Handovers { get; init; } = [];

    /// <summary>For each source, the last plan for which its receipts without a unit were copied here.</summary>
    public ImmutableDictionary<string, long> ReceiptsOf { get; init; } = [];

    public Setbacks? Setbacks { get; init; }

    /// <summary>Whether it may have rows that it does not own.</summary>
    internal bool HasStrays => Move is { IsIncoming: true } or { Stage: MoveStage.Given } || !Remains.IsEmpty;

    /// <summary>The units whose writes must wait.</summary>
    internal UnitSet Paused => Move is { IsIncoming: false, Stage: MoveStage.Paused } move ? move.Units : UnitSet.Empty;

    internal static DatabaseLayout Parse(string text) => JsonSerializer.Deserialize<DatabaseLayout>(text, Json)!;

    /// <summary>The layout of a database that has no stored one.</summary>
    internal static DatabaseLayout Founding(SlotRange slots, ImmutableArray<string> founders)
        => new(Version: 0, UnitSet.Of(slots), new Roster(Version: 0, founders, founders));

    internal bool Holds(RecordKey key) => Held.Contains(UnitSet.UnitOf(key));

    internal bool Accepts(RecordKey key)
    {
        var unit = UnitSet.UnitOf(key);
        return Held.Contains(unit) && !Paused.Contains(unit);
    }

    internal bool HasTaken(string source, long attempt) => Taken.GetValueOrDefault(source) >= attempt;

    internal string ToText() => JsonSerializer.Serialize(this, Json);
}

/// <summary>One side of a move.</summary>
/// <param name="Attempt">The version of the source's layout that began it.</param>
/// <param name="IsIncoming">Whether this is the target.</param>
/// <param name="Peer">The id of the other database.</param>
/// <param name="Units">Consecutive units.</param>
/// <param name="Stage">The stage of this side.</param>
internal sealed record Move(long Attempt, bool IsIncoming, string Peer, UnitSet Units, MoveStage Stage)
{
    /// <summary>Source: the plan that it belongs to.</summary>
    public long Plan { get; init; }

    /// <summary>Source: when the stage began, by its clock.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The target's epoch when this stage began. Null: the target has lost its copy.</summary>
    public long? Epoch { get; init; }

    /// <summary>Source, when given: no event of the units is after this position.</summary>
    public FeedPosition Last { get; init; }
}

/// <summary>How far a move is.</summary>
internal enum MoveStage
{
    Unknown = 0,
    Copying = 1,
    Paused = 2,
    Given = 3,
}

/// <summary>The moves of a source that did not fit into their pause.</summary>
/// <param name="Plan">The plan. They do not count in another.</param>
/// <param name="UnitsMax">The most units of the next move.</param>
/// <param name="Failures">How often a single unit has failed in a row.</param>
/// <param name="Stuck">The units that are left out for now.</param>
/// <param name="StuckAt">When the last one was added.</param>
internal sealed record Setbacks(long Plan, int UnitsMax, int Failures, UnitSet Stuck, DateTimeOffset StuckAt);
