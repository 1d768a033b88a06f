using System.Collections.Immutable;
using System.Globalization;

namespace Actors.Storage;

/// <summary>A database that knows its store, and can be recovered after a restore. See README.md in this folder.</summary>
internal interface IStoreMember
{
    /// <summary>Names the database as the subject of a sentence, without secrets.</summary>
    string Place { get; }

    StoreKind Kind { get; }

    /// <summary>The full path of the database, if it is a file.</summary>
    string? FilePath { get; }

    /// <summary>Null unless it is on a server, which all silos of a cluster must share.</summary>
    IDatabaseServer? Server { get; }

    /// <summary>Null unless the database outlives its process.</summary>
    IMetaTable? Meta { get; }

    /// <summary>Null unless the driver has a place of its own outside the database. Call it when the database is open.</summary>
    IStoreWitness? Witness { get; }

    /// <summary>The epoch that this process last saw; null until the database is open.</summary>
    DatabaseEpoch? Epoch { get; }

    /// <summary>Reads what the database is, before it is migrated. Writes nothing, and throws if its format is unknown.</summary>
    Task<DatabaseFacts> InspectAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Makes the database open without a recovery by its clock, because <see cref="RecoverAsync"/> follows with a number of the operator.
    /// </summary>
    void DeferRecovery();

    /// <summary>Records <see cref="MetaKeys.Members"/>, unless the database has them.</summary>
    Task JoinAsync(string members, CancellationToken cancellationToken);

    /// <summary>Asks the database, and updates <see cref="Epoch"/>.</summary>
    Task<DatabaseReport> RefreshAsync(CancellationToken cancellationToken);

    /// <summary>Returns the highest version of all records and floors. Reads the whole table.</summary>
    Task<long> HighestVersionAsync(CancellationToken cancellationToken);

    /// <summary>Raises the epoch, holds grants, and may pause. Does nothing if the database already has this epoch or a later one.</summary>
    Task RecoverAsync(long epoch, TimeSpan? hold, bool pauses, CancellationToken cancellationToken);

    /// <summary>Ends the hold, if the database still has this epoch and is not paused.</summary>
    Task EndHoldAsync(long epoch, CancellationToken cancellationToken);

    /// <summary>Ends the pause, if the database still has this epoch. The hold stays.</summary>
    Task ResumeAsync(long epoch, CancellationToken cancellationToken);

    /// <summary>Counts the due records by kind and status. Reads all of them.</summary>
    Task<IReadOnlyList<DueGroup>> CountDueAsync(CancellationToken cancellationToken);

    /// <summary>Estimates the sizes without reading whole tables, and looks for trouble. Null if the driver cannot.</summary>
    Task<DatabaseUsage?> MeasureAsync(CancellationToken cancellationToken);

    /// <summary>Creates the exception that hosts show without a stack trace. This assembly does not know its type.</summary>
    /// <param name="message">What is wrong, and what to do.</param>
    /// <param name="isTransient">Whether a later start may succeed.</param>
    Exception Refuse(string message, bool isTransient = false);
}

/// <summary>What only a database on a server has.</summary>
internal interface IDatabaseServer
{
    ISlotHost Host { get; }

    /// <summary>Whether an exception of <see cref="IStoreMember.InspectAsync"/> only means that it cannot be reached now.</summary>
    bool IsOutage(Exception exception);

    /// <summary>Sets the id of a database that is not open yet. Otherwise cursors that name it would count as foreign.</summary>
    void Expect(string id);
}

/// <summary>What a database is, before it is migrated.</summary>
/// <param name="Location">Equal for two addresses of the same database.</param>
/// <param name="Id">Null if the database is empty, or of 0.1.0.</param>
/// <param name="Slots">The slots that it was created with; null if it is empty.</param>
/// <param name="Members">See <see cref="MetaKeys.Members"/>; null until this build has started with all of them.</param>
/// <param name="IsUsed">Whether a record was ever written.</param>
internal sealed record DatabaseFacts(string Location, string? Id = null, string? Slots = null, string? Members = null, bool IsUsed = false)
{
    /// <summary>Null unless it is sealed.</summary>
    internal DatabaseLayout? Layout { get; init; }

    internal bool IsEmpty => Slots is null;

    /// <summary>Whether it belongs to no store yet.</summary>
    internal bool IsSpare => Layout is null && (IsEmpty || Slots == $"{SlotRange.None}");
}

/// <summary>The state of an open database. All times are by its clock.</summary>
internal sealed record DatabaseReport(DatabaseEpoch Epoch, DateTimeOffset Now, DateTimeOffset? LastEventAt, DateTimeOffset? BackupAt)
{
    /// <summary>See <see cref="MetaKeys.Obstacle"/>.</summary>
    internal string? Obstacle { get; init; }

    /// <summary>The table <c>meta</c>.</summary>
    internal IReadOnlyDictionary<string, string> Meta { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Reads a time in <c>meta</c>. No number depends on one, so an unreadable value counts as none.</summary>
    internal static DateTimeOffset? ParseTime(string? text)
        => DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
}
