using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>What the store needs beyond <see cref="IRecordDatabase"/>. It has no defaults, so the compiler finds what is missing.</summary>
internal interface IStoreDriver
{
    /// <exception cref="ArgumentException">The database is an application's own, so it has no epoch, indexes or purge.</exception>
    static IStoreDriver Of(IRecordDatabase database) => database as IStoreDriver ?? throw new ArgumentException(
        $"{database.GetType()} is not a database of Actors. Use UsePostgres, UseSqlite or UseMemory.");

    string Id { get; }

    IStoreMember Member { get; }

    /// <summary>Null while the database has no such index.</summary>
    IStartIndex? Starts { get; }

    IEntryIndex Entries { get; }

    IQueueScanner Queue { get; }

    IDatabaseEraser Eraser { get; }

    IEventSearch Events { get; }

    Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken);

    /// <summary>Finds the due records. It may add those of <see cref="StoredKind.Early"/> that are due soon.</summary>
    Task<IReadOnlyList<DueRecord>> ScanAheadAsync(SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken);
}
