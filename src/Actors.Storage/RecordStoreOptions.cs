namespace Actors.Storage;

/// <summary>Options of the record store.</summary>
internal sealed class RecordStoreOptions
{
    private TimeSpan? _restoreHold;

    /// <summary>
    /// The maximum number of rows in one commit. More rows share a disk flush, which helps with slow disks. Fewer rows keep the
    /// database and the silo busy at the same time, because the callers of one commit get their replies during the next. 1 to 4,096.
    /// Default: 256.
    /// </summary>
    public int BatchRowsMax { get; set; } = 256;

    /// <summary>The maximum size of states, events and receipts in one commit, in bytes. 64 kB to 64 MB. Default: 4 MB.</summary>
    public int BatchBytesMax { get; set; } = 4 * 1024 * 1024;

    /// <summary>
    /// How long to retry writes to a row that a user's transaction holds, before they are refused. Longer values avoid refusals; beyond
    /// the response timeout callers get no definite reply. 0 to 60 s. Default: 6 s.
    /// </summary>
    public TimeSpan BusyRetryMax { get; set; } = TimeSpan.FromSeconds(6);

    /// <summary>
    /// The maximum number of commands that wait for the commit of one record. Further ones are refused at once (<c>overloaded</c>), and
    /// nothing of them is written. Higher values absorb longer peaks on one key; lower ones leave more resources to others. 16 to
    /// 100,000. Default: 2,048.
    /// </summary>
    public int WaitingCommandsMax { get; set; } = 2048;

    /// <summary>
    /// The maximum number of rows that wait for a commit of one database. Further ones are refused at once. 1,024 to 1,000,000.
    /// Default: 16,384.
    /// </summary>
    public int WaitingRowsMax { get; set; } = 16384;

    /// <summary>
    /// The maximum size of the rows that wait for a commit of one database, in bytes. Further ones are refused at once. 4 MB to 16 GB.
    /// Default: 64 MB.
    /// </summary>
    public long WaitingBytesMax { get; set; } = 64 * 1024 * 1024;

    /// <summary>
    /// The maximum number of reads by key that wait for one database. Further ones are refused at once. 1,024 to 1,000,000. Default:
    /// 16,384.
    /// </summary>
    public int WaitingReadsMax { get; set; } = 16384;

    /// <summary>
    /// The maximum number of lists, counts and reads of events that run or wait for a connection, per database. Reads of receipts have
    /// as many places again. Further ones are refused at once. 16 to 10,000. Default: 512.
    /// </summary>
    public int QueriesMax { get; set; } = 512;

    /// <summary>
    /// Whether a record is activated on a silo that specializes in its database. Commits get fuller, and most calls are forwarded once
    /// more. Use it in a large cluster whose databases are short of processor time. It has no effect with one database. Default: false.
    /// </summary>
    public bool PlaceByDatabase { get; set; }

    /// <summary>
    /// How long no lock, role or partition is granted after a restore, so that the leases that it has lost end first. 0 to 24 h.
    /// Default: 60 s, or the longest TTL that was used in the last 35 days.
    /// </summary>
    public TimeSpan RestoreHold
    {
        get => _restoreHold ?? TimeSpan.FromSeconds(60);
        set => _restoreHold = value;
    }

    /// <summary>
    /// The id of one of the store's databases, as <c>actors store show</c> prints it. A silo refuses to start on an empty store or on
    /// another one. Default: none, and an empty database becomes a new store.
    /// </summary>
    public string? ExpectedId { get; set; }

    /// <summary>
    /// The keys with which members marked <c>[Secret]</c> are stored, 32 bytes each in base64. The first one encrypts, and all of them decrypt.
    /// Default: none, and only Development and tests can store secrets.
    /// </summary>
    public IReadOnlyList<string> SecretKeys { get; set; } = [];

    /// <summary>Whether a secret without a key, and a store that has replaced another, are refused. Default: false.</summary>
    internal bool IsProduction { get; set; }

    /// <summary>Default: false.</summary>
    internal bool IsRestoreHoldSet => _restoreHold is not null;

    /// <summary>Runs before a store is created in empty databases on servers. It throws to prevent that. Default: none.</summary>
    internal Action? BeforeCreate { get; set; }
}
