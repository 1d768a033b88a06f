namespace Actors.Storage;

/// <summary>How large a database is, and what may soon keep it from working. All sizes are estimates.</summary>
internal sealed record DatabaseUsage(TableSize Records, TableSize Receipts, TableSize Events)
{
    /// <summary>Why it accepts no writes, and what to do; null if nothing is known against them.</summary>
    internal string? WriteFault { get; init; }

    /// <summary>The room on its disk; null if only its server knows that.</summary>
    internal long? FreeBytes { get; init; }

    /// <summary>The age of the oldest transaction that keeps old row versions; null on SQLite.</summary>
    internal TimeSpan? OldestTransaction { get; init; }

    /// <summary>Whether its server acknowledges a commit that no other server has; null on SQLite.</summary>
    internal bool? LacksStandby { get; init; }
}

internal readonly record struct TableSize(long Rows, long Bytes);
