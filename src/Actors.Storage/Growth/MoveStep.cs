namespace Actors.Storage;

/// <summary>What a mover does next. The numbers are those of the steps in README.md.</summary>
internal abstract record MoveStep
{
    private MoveStep()
    {
    }

    /// <summary>Replaces a layout.</summary>
    internal sealed record Change(MemberView Member, DatabaseLayout Next) : MoveStep
    {
        /// <summary>A database whose standbys must first have all that it had in this view.</summary>
        internal MemberView? Awaits { get; init; }
    }

    internal sealed record AddIndexes(MemberView Member) : MoveStep;

    internal sealed record DropIndexes(MemberView Member) : MoveStep;

    /// <summary>Copies the receipts without a unit, and then makes a change that says so.</summary>
    internal sealed record CopyOldReceipts(MemberView Source, Plan Plan, Change Then) : MoveStep;

    /// <summary>1, with those of the units that fit into a pause.</summary>
    internal sealed record Begin(MemberView Source, string Target, Plan Plan, UnitSet Units) : MoveStep;

    /// <summary>The copy of 2. Then 3, unless the pause would be too long.</summary>
    internal sealed record Copy(MemberView Source, TimeSpan PauseMax, Change Then) : MoveStep;

    /// <summary>The comparison of 4, and 5.</summary>
    internal sealed record Complete(MemberView Target, TimeSpan PauseMax, Change Then) : MoveStep;

    /// <summary>Compares again, because the target may have lost rows. Then 6.</summary>
    internal sealed record Repair(MemberView Source, UnitSet Units, Change Then) : MoveStep;

    /// <summary>Raises the epoch of a member, after a database with units was given up.</summary>
    internal sealed record Recover(MemberView Member, long Epoch) : MoveStep;

    /// <summary>7, and the removal of an abandoned copy.</summary>
    internal sealed record Delete(UnitSet Units, Change Then) : MoveStep;
}
