namespace Actors.Storage.Queries;

/// <summary>
/// The index entries of one database. For each registered index, the database itself marks a row that is created without its entry or
/// loses it, whichever build writes.
/// </summary>
internal interface IEntryIndex
{
    Task<IReadOnlyList<IndexRegistration>> ListRegistrationsAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Registers an index unless it is registered. Every write that commits later is watched. Returns false if that is not possible yet.
    /// </summary>
    Task<bool> TryRegisterAsync(IndexRegistration registration, CancellationToken cancellationToken);

    /// <summary>Replaces a registration that was read, or removes it. Returns false if it has changed since.</summary>
    Task<bool> TryReplaceAsync(IndexRegistration read, IndexRegistration? next, CancellationToken cancellationToken);

    /// <summary>Marks a row if it lacks its entry.</summary>
    Task MarkAsync(IndexRegistration registration, RecordKey key, CancellationToken cancellationToken);

    /// <summary>Deletes some marks of a dropped index. Returns whether there were any.</summary>
    Task<bool> DeleteMarksAsync(IndexRegistration registration, CancellationToken cancellationToken);

    /// <summary>Reads all parts of the result at one moment.</summary>
    Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken);
}

/// <summary>An index of one database at one moment.</summary>
/// <param name="Registration">Null if the database does not watch the index.</param>
/// <param name="Now">The database's clock.</param>
/// <param name="Page">The first rows of the ranges.</param>
/// <param name="Marked">The first rows that lack their entry.</param>
/// <param name="Unreadable">The first keys of rows whose entry says that they could not be read.</param>
/// <param name="Count">The number of entries in the ranges, if it was asked for.</param>
internal sealed record EntrySnapshot(
    IndexRegistration? Registration, DateTimeOffset Now, RecordPage Page, RecordPage Marked, IReadOnlyList<string> Unreadable, long Count);
