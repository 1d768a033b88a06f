namespace Actors.Faults.Growth;

/// <summary>What happens in the middle of a step.</summary>
internal enum MoveFault
{
    Unknown = 0,
    KillMover = 1,

    /// <summary>For longer than a pause may last. The silo stays a member, and goes on with what it knew.</summary>
    FreezeMover = 2,

    /// <summary>Until another silo has moved slots in its place.</summary>
    ReplaceMover = 3,
    KillSource = 4,
    FreezeSource = 5,
    KillTarget = 6,
    FreezeTarget = 7,
}
