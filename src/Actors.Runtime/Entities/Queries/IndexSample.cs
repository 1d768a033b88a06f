using Actors.Storage;
using Actors.Storage.Queries;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Queries;

/// <summary>
/// Compares the entries of a type's first rows with those that this build computes, once after the start. An index that differs answers no
/// more queries. It is not repaired: silos of the previous build may still write their values, and only a new
/// <see cref="IndexedAttribute.Version"/> keeps the two apart.
/// </summary>
internal sealed partial class IndexSample(IndexedDatabase database, IndexedType type, IndexCatalog catalog, ILogger logger)
{
    private bool _isDone;

    /// <summary>Returns false, because no further part follows.</summary>
    internal async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        if (_isDone) return false;
        var first = new RecordQuery
        {
            Kind = type.Kind,
            Status = EntryTags.Status,
            Limit = IndexBuilder.RowsPerStep,
            BytesMax = RecordPage.BytesMax,
        };
        var page = await database.ListAsync(first, cancellationToken);
        _isDone = true;

        var rows = page.Records.Select(row => (Stored: row, Computed: type.EntriesOf(row).Tags)).ToList();
        foreach (var index in type.Indexes)
        {
            var outdated = rows.FindAll(row => Differ(EntryTags.Find(row.Stored.Tags, index.Id), EntryTags.Find(row.Computed, index.Id)));
            if (outdated.Count == 0) continue;
            catalog.SetOutdated(index);
            LogOutdated(index.Name, type.Name, outdated.Count, rows.Count, outdated[0].Stored.Key.Key);

            bool Differ(string? stored, string? computed) => HasValues(stored) && HasValues(computed) && stored != computed;

            bool HasValues(string? entry) => entry is not null && entry != EntryTags.Unreadable(index.Id);
        }

        return false;
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The index ({Index}) of the entity type '{Type}' has outdated values for {Count} of {Sampled} sampled entities, such as "
            + "'{Id}', so its queries are refused. A computed member, a default or an upgrade function has changed. "
            + "Raise its Version in [Indexed].")]
    private partial void LogOutdated(string index, string type, int count, int sampled, string id);
}
