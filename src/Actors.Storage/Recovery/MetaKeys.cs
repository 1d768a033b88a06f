namespace Actors.Storage;

/// <summary>The entries of the table <c>meta</c> that describe the store. See README.md in this folder.</summary>
internal static class MetaKeys
{
    /// <summary>The ids of the databases that the store was created with, in their order, separated by commas.</summary>
    internal const string Members = "members";

    /// <summary>See <see cref="Epochs"/>. Absent until the first recovery.</summary>
    internal const string Epoch = "epoch";

    /// <summary>Present while grants are held: seconds, or empty for the setting of the silos. A pause adds its mark.</summary>
    internal const string Hold = "hold";

    /// <summary>With any value, the database is recovered before it is used.</summary>
    internal const string Restored = "restored";

    /// <summary>Counts the marks of <see cref="HighWaterMarks"/>.</summary>
    internal const string Progress = "progress";

    /// <summary>Followed by the length of a long lease. The value is when one was last written. See <see cref="LongLeases"/>.</summary>
    internal const string LeaseMinutes = "lease_minutes_";

    /// <summary>With any value, a silo with a key has used the database. See <see cref="ClearTextGuard"/>.</summary>
    internal const string Encrypted = "encrypted";

    /// <summary>When the last complete backup was made, as RFC 3339 in UTC.</summary>
    internal const string BackupAt = "backup_at";

    /// <summary>PostgreSQL: the server and the tables on which the store was last verified.</summary>
    internal const string Stamp = "stamp";

    /// <summary>PostgreSQL: the difference between the positions of new events and their transaction numbers.</summary>
    internal const string EventOffset = "event_offset";

    /// <summary>PostgreSQL: a <see cref="DatabaseLayout"/>. Absent until the store's first plan.</summary>
    internal const string Layout = "layout";

    /// <summary>PostgreSQL: the version of the layout, which every guard reads.</summary>
    internal const string LayoutVersion = "layout_version";

    /// <summary>PostgreSQL, in the first member: why the plan does not advance.</summary>
    internal const string Obstacle = "obstacle";
}
