using Actors.Storage;
using Actors.Storage.Queries;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Queries;

/// <summary>Builds one index in one database, and keeps it complete. Several silos can do so at once, and stop at any time.</summary>
internal sealed partial class IndexBuilder(
    IndexedDatabase database, IndexedType type, IndexDefinition index, EntryWriter writer, ILogger logger)
{
    internal const int RowsPerStep = 250;

    private readonly IEntryIndex _entries = database.Entries;

    // This build may be able to read what an earlier one could not. So it tries each of those rows once. Null when that is done.
    private EntryQuery? _unreadable = new(type.Kind, index.Id, EntryTags.Unreadable(index.Id), EntryTags.Of(index.Id) + EntryTags.Top)
    {
        Limit = RowsPerStep,
    };

    internal IndexDefinition Index => index;

    /// <summary>Whether queries could use the index at the last step.</summary>
    internal bool IsReady { get; private set; }

    /// <summary>Does a bounded part of the work. Returns whether the next part can follow at once.</summary>
    internal async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        var read = await ReadAsync(cancellationToken);
        if (read.Registration is null)
        {
            IsReady = false;
            if (!await _entries.TryRegisterAsync(IndexRegistration.Create(type.Kind, index.Id), cancellationToken)) return false;
            LogBuilding(index.Name, type.Name);
            read = await ReadAsync(cancellationToken);
        }

        IsReady = read.Registration is { IsUsable: true } && !read.Marked.HasMore;
        return read.Registration switch
        {
            null => false,
            { IsDropped: true } dropped => await ForgetAsync(dropped, cancellationToken),
            { IsBuilt: false } unbuilt => await BuildAsync(unbuilt, cancellationToken),
            { UnusedSince: not null } used => await _entries.TryReplaceAsync(used, used with { UnusedSince = null }, cancellationToken),
            _ => await RepairAsync(read),
        };
    }

    private Task<EntrySnapshot> ReadAsync(CancellationToken cancellationToken)
        => database.ReadAsync(_unreadable ?? new EntryQuery(type.Kind, index.Id, Ranges: []), cancellationToken);

    /// <summary>Gives each of the next rows its entry or a mark. A row that was written meanwhile gets the mark if it needs one.</summary>
    private async Task<bool> BuildAsync(IndexRegistration registration, CancellationToken cancellationToken)
    {
        var next = new RecordQuery
        {
            Kind = type.Kind,
            Status = EntryTags.Status,
            After = registration.BuiltTo is { } last ? RecordKey.Create(type.Kind, last) : null,
            Limit = RowsPerStep,
            BytesMax = RecordPage.BytesMax,
        };
        var page = await database.ListAsync(next, cancellationToken);
        var lacking = page.Records.Where(row => EntryTags.Find(row.Tags, index.Id) is null).ToList();
        var written = await Task.WhenAll(lacking.Select(row => writer.TryCompleteAsync(type, row)));
        foreach (var (row, isWritten) in lacking.Zip(written))
        {
            if (!isWritten) await _entries.MarkAsync(registration, row.Key, cancellationToken);
        }

        var builtTo = page.HasMore ? page.Records[^1].Key.Key : null;
        var progress = registration with { BuiltTo = builtTo, IsBuilt = !page.HasMore, UnusedSince = null };

        // If another silo was faster, it continues, and this one pauses.
        if (!await _entries.TryReplaceAsync(registration, progress, cancellationToken)) return false;
        if (page.HasMore) return true;

        IsReady = written.Count(isWritten => !isWritten) < EntryQuery.MarkedMax;
        LogBuilt(index.Name, type.Name);
        return true;
    }

    private async Task<bool> RepairAsync(EntrySnapshot read)
    {
        var repaired = await Task.WhenAll(read.Marked.Records.Select(row => writer.TryCompleteAsync(type, row)));
        var retried = await Task.WhenAll(read.Page.Records.Select(row => writer.TryCompleteAsync(type, row)));
        if (retried.Contains(false)) return false;

        _unreadable = read.Page.HasMore ? _unreadable! with { After = _unreadable.PositionOf(read.Page.Records[^1]) } : null;
        return read.Page.HasMore || (read.Marked.HasMore && repaired.Contains(true));
    }

    /// <summary>Ends a removal that a silo without the index has begun. The next step registers it again.</summary>
    private async Task<bool> ForgetAsync(IndexRegistration dropped, CancellationToken cancellationToken)
        => await _entries.DeleteMarksAsync(dropped, cancellationToken) || await _entries.TryReplaceAsync(dropped, null, cancellationToken);

    [LoggerMessage(Level = LogLevel.Information, Message = "Building the index ({Index}) of the entity type '{Type}' in the background.")]
    private partial void LogBuilding(string index, string type);

    [LoggerMessage(Level = LogLevel.Information, Message = "The index ({Index}) of the entity type '{Type}' is built in this database.")]
    private partial void LogBuilt(string index, string type);
}
