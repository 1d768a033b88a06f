using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>All that the store needs of a database. No member has a default, so the compiler finds a driver that lacks one.</summary>
internal interface IStoreDriver : IRecordDatabase
{
    /// <summary>Null for our drivers. A user's has no <see cref="Entries"/> and no <see cref="Eraser"/>, and this says so.</summary>
    string? Limits { get; }

    IStoreMember Member { get; }

    /// <summary>Null while the database has no such index.</summary>
    IStartIndex? Starts { get; }

    IEntryIndex Entries { get; }

    IDatabaseEraser Eraser { get; }
}
