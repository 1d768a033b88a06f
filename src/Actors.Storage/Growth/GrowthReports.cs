using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>What a plan moves.</summary>
/// <param name="Moves">One entry for each source and target.</param>
/// <param name="LockSlotsLeft">The number of slots whose locks a drain leaves.</param>
/// <param name="Seals">Whether this is the store's first plan.</param>
internal sealed record PlanSummary(IReadOnlyList<PlannedMove> Moves, int LockSlotsLeft, bool Seals);

/// <summary>What goes from one database to another. <paramref name="Records"/> is an estimate.</summary>
internal sealed record PlannedMove(string From, string To, string Slots, int SlotCount, string LockSlots, int LockSlotCount, long Records);

/// <summary>How far a plan is. <paramref name="Moved"/> and <paramref name="Total"/> count slots, and slots of locks.</summary>
internal sealed record PlanStatus(
    PlanAction Action,
    string Database,
    int Moved,
    int Total,
    DateTimeOffset StartedAt,
    bool IsCancelled,
    string? Obstacle,
    MoveStatus? Move);

/// <summary>The move that is under way.</summary>
internal sealed record MoveStatus(string From, string To, string Slots, string LockSlots, MoveStage Stage);

/// <summary>What is lost by giving up databases.</summary>
internal sealed record LossSummary
{
    internal static LossSummary None { get; } = new();

    /// <summary>The databases that were still members, each with the last of its events that the others know of.</summary>
    internal ImmutableDictionary<string, FeedPosition> LastEvents { get; init; } = [];

    /// <summary>The slots that return to their source, as they were at <see cref="SlotsGivenAt"/>.</summary>
    internal string Slots { get; init; } = "";

    internal DateTimeOffset? SlotsGivenAt { get; init; }

    /// <summary>The slots whose locks are lost.</summary>
    internal string LockSlots { get; init; } = "";

    internal bool CancelsPlan { get; init; }

    internal bool IsDone { get; init; }
}

/// <summary>Where a record is. <paramref name="Database"/> is null while its slot has no owner.</summary>
internal sealed record RecordLocation(int Slot, string? Database, string? MovingTo);

/// <summary>A change of the store is not possible now. Nothing was changed, and the message says what to do.</summary>
internal sealed class GrowthRefusedException(GrowthFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    internal GrowthFault Fault => fault;
}

/// <summary>Why a change of the store is refused.</summary>
internal enum GrowthFault
{
    Unknown = 0,
    Invalid = 1,
    NotFound = 2,
    Conflict = 3,
}
