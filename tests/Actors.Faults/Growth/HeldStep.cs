namespace Actors.Faults.Growth;

/// <summary>The writes that move a group of slots, in their order. <see cref="StepHold"/> knows them by their numbers.</summary>
internal enum HeldStep
{
    Unknown = 0,

    /// <summary>The target notes the incoming move, which the source has begun.</summary>
    Accept = 1,

    /// <summary>The target gets records.</summary>
    Copy = 2,

    /// <summary>The source pauses the group's writes.</summary>
    Pause = 3,

    /// <summary>The source gives up the paused group.</summary>
    Give = 4,

    /// <summary>The target opens the group, which has no owner until then.</summary>
    Open = 5,

    /// <summary>The source deletes the records that it gave away.</summary>
    Clean = 6,
}
