using System.Collections.Immutable;
using Actors.Storage;
using Actors.Storage.Queries;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Queries;

/// <summary>
/// Changes the entries of a stored row by compare-and-set, without its grain. The row's version rises, so that an activation reads the
/// row again before it writes. The version that callers see stays.
/// </summary>
internal sealed partial class EntryWriter(StoreRecords store, ILogger logger)
{
    /// <summary>
    /// Adds the entries that a row lacks, and replaces those that say that it could not be read. Entries of other builds are kept: the
    /// state does not change, so they stay right. Returns false if the row could not be written.
    /// </summary>
    internal async Task<bool> TryCompleteAsync(IndexedType type, StoredRecord row)
    {
        var computed = type.EntriesOf(row);
        var tags = row.Tags;
        foreach (var (index, entry) in type.Indexes.Zip(computed.Tags))
        {
            var unreadable = EntryTags.Unreadable(index.Id);
            var stored = EntryTags.Find(tags, index.Id);
            if (stored is null) tags = tags.Add(entry);
            else if (stored == unreadable) tags = tags.Replace(unreadable, entry);
        }

        if (tags.SequenceEqual(row.Tags)) return true;
        if (computed.Fault is { } fault) LogUnreadable(fault, row.Key);
        return await TryWriteAsync(row, tags);
    }

    internal Task<bool> TryRemoveAsync(string index, StoredRecord row)
        => TryWriteAsync(row, row.Tags.Remove(EntryTags.Find(row.Tags, index)!));

    private async Task<bool> TryWriteAsync(StoredRecord row, ImmutableArray<string> tags)
    {
        // Its encryption key is missing, so the write would lose the state.
        if (row.State.Length == 0) return false;

        var write = new RecordWrite
        {
            Key = row.Key,
            Action = WriteAction.Update,
            ExpectedVersion = row.Version,
            Epoch = store.EpochOf(row.Key),
            State = LegacyEntities.WithOwnVersion(row),
            Status = row.Status,
            Tags = tags,
        };
        try
        {
            if (await store.CommitAsync(write) != WriteResult.Committed) return false;
        }
        catch (Exception exception) when (exception is ArgumentException or WriteFailedException)
        {
            // One row that the store refuses must not stop the others.
            LogNotWritten(exception, row.Key);
            return false;
        }

        QueryInstruments.Written(row.Key.Kind);
        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "'{Record}' is not indexed, because its state cannot be read. Queries report it.")]
    private partial void LogUnreadable(Exception exception, RecordKey record);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not write the index entries of '{Record}'. This is tried again.")]
    private partial void LogNotWritten(Exception exception, RecordKey record);
}
