namespace Actors.Storage.Backups;

/// <summary>A backup, restore or import cannot go on. The message says why, and what to do.</summary>
internal sealed class StoreTaskException(StoreTaskFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    internal StoreTaskFault Fault => fault;
}

/// <summary>The causes that a script can tell apart by the exit code.</summary>
internal enum StoreTaskFault
{
    Unknown = 0,

    /// <summary>Such as a damaged backup, a full disk or a missing program.</summary>
    Failed = 1,

    /// <summary>An argument or a setting is wrong.</summary>
    Invalid = 2,

    /// <summary>There is no store or backup at the given place.</summary>
    NotFound = 3,

    /// <summary>Refused because of the current state, such as a target that is not empty.</summary>
    Conflict = 4,

    /// <summary>The database refuses the user, or the user lacks a right.</summary>
    NotAllowed = 5,

    /// <summary>The database cannot be reached.</summary>
    Unavailable = 6,
}
