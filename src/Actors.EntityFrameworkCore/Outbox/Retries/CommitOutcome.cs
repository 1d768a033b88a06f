using System.Data.Common;

namespace Actors.EntityFrameworkCore;

/// <summary>What is known about the commit of some messages. Only <see cref="UncommittedMessages"/> sets it.</summary>
internal sealed class CommitOutcome
{
    internal CommitState State { get; set; }

    /// <summary>In SQL, the class 40 is a rollback, as after a deadlock, and 23 a broken constraint. 40003 means "unknown".</summary>
    internal static bool LeavesDoubt(Exception failure)
    {
        if (failure is DbException { SqlState: ['4', '0', ..] or ['2', '3', ..] } answered) return answered.SqlState == "40003";
        return failure.InnerException is not { } cause || LeavesDoubt(cause);
    }
}

internal enum CommitState
{
    /// <summary>The transaction goes on, or was rolled back.</summary>
    Open = 0,
    Succeeded = 1,

    /// <summary>The commit was sent, and has got no reply.</summary>
    InDoubt = 2,
}
