namespace Actors.Storage.Import;

/// <summary>A table that an import copies. SQLite and PostgreSQL have the same names for it and its columns.</summary>
/// <param name="Name">The name of the table.</param>
/// <param name="Content">What its rows are, for people.</param>
/// <param name="Columns">The columns, in the order of the values of a row.</param>
internal sealed record ImportTable(string Name, string Content, IReadOnlyList<ImportColumn> Columns)
{
    /// <summary>Its triggers fill the table of tags.</summary>
    internal static ImportTable Records { get; } = new(
        "record",
        "records",
        [
            new("kind", ImportType.Text), new("key", ImportType.Text), new("slot", ImportType.Slot), new("version", ImportType.Number),
            new("state", ImportType.Text), new("status", ImportType.Text), new("tags", ImportType.Tags), new("due_at", ImportType.Instant),
            new("updated_at", ImportType.Instant), new("start", ImportType.Number), new("ready_at", ImportType.Instant),
            new("lane", ImportType.Text),
        ]);

    internal static ImportTable Floors { get; } = new(
        "slot_floor",
        "versions of deleted records",
        [new("kind", ImportType.Text), new("slot", ImportType.Slot), new("floor", ImportType.Number)]);

    internal static ImportTable Receipts { get; } = new(
        "receipt",
        "receipts",
        [new("id", ImportType.Id), new("body_hash", ImportType.Id), new("reply", ImportType.Text), new("expires_at", ImportType.Instant)]);

    internal static ImportTable Events { get; } = new(
        "event",
        "events",
        [
            new("kind", ImportType.Text), new("key", ImportType.Text), new("txid", ImportType.Transaction),
            new("position", ImportType.Number), new("id", ImportType.Id), new("version", ImportType.Number), new("type", ImportType.Text),
            new("data", ImportType.Text), new("at", ImportType.Instant), new("by", ImportType.Text), new("metadata", ImportType.Text),
        ]);

    internal static IReadOnlyList<ImportTable> All { get; } = [Records, Floors, Receipts, Events];
}

internal sealed record ImportColumn(string Name, ImportType Type);

/// <summary>How a column is stored, and the type of its values in a row. A missing value is null.</summary>
internal enum ImportType
{
    Unknown = 0,

    /// <summary>A string.</summary>
    Text = 1,

    /// <summary>A long.</summary>
    Number = 2,

    /// <summary>A long, which PostgreSQL stores in two bytes.</summary>
    Slot = 3,

    /// <summary>A long: microseconds since 1970.</summary>
    Instant = 4,

    /// <summary>A Guid.</summary>
    Id = 5,

    /// <summary>An array of strings.</summary>
    Tags = 6,

    /// <summary>A long: the first part of a <see cref="FeedPosition"/>, which is 0 for all events of SQLite.</summary>
    Transaction = 7,
}
