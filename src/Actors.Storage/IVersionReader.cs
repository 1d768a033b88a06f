namespace Actors.Storage;

/// <summary>A database that reads versions faster than rows. Decorators do not have this, so every read still passes them.</summary>
internal interface IVersionReader
{
    /// <summary>Reads the versions of many keys in one round trip. Returns the results in order.</summary>
    Task<IReadOnlyList<VersionSnapshot>> ReadVersionsAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken);
}

/// <summary>The version of a record at one moment, or 0 if there is none, and the database's clock at the read.</summary>
internal readonly record struct VersionSnapshot(long Version, DateTimeOffset Now)
{
    /// <summary>The result for a key that the database does not hold.</summary>
    internal static VersionSnapshot Moved { get; } = new(-1, default);

    internal static VersionSnapshot Of(RecordSnapshot row) => new(row.Record?.Version ?? 0, row.Now);
}
