using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Input;
using Actors.Storage;
using Actors.Storage.Backups;

namespace Actors.Cli.Store;

/// <summary>What a backup consists of. It is written last, so a folder without it is no backup.</summary>
/// <param name="Format">The version of this file.</param>
/// <param name="Id">Tells this backup from every other.</param>
/// <param name="CreatedAt">The instant that the backup shows.</param>
/// <param name="Provider"><see cref="Sqlite"/> or <see cref="Postgres"/>.</param>
/// <param name="Databases">The databases in their order.</param>
internal sealed record BackupManifest(int Format, Guid Id, DateTimeOffset CreatedAt, string Provider, IReadOnlyList<BackupPart> Databases)
{
    internal const string FileName = "manifest.json";
    internal const int CurrentFormat = 1;
    internal const int BytesMax = 4 * 1024 * 1024;
    internal const string Sqlite = "sqlite";
    internal const string Postgres = "postgres";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        AllowDuplicateProperties = false,
    };

    /// <summary>The ids of the databases that the store was created with; null unless databases can have been added or removed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Founders { get; init; }

    private IEnumerable<string> Ids => Databases.Select(part => part.Contents.Id).Concat(Founders ?? []).OfType<string>();

    internal static string FileOf(string provider, int index) => $"database-{index + 1}.{(provider == Sqlite ? "sqlite" : "dump")}";

    /// <exception cref="FormatException">The message completes a sentence about the file.</exception>
    internal static BackupManifest Parse(byte[] bytes)
    {
        if (!JsonInput.Strict.TryRead(bytes, out var json, out var fault)) throw new FormatException($"is damaged. {fault}");
        try
        {
            var format = JsonSerializer.Deserialize<Header>(json.Span, Json)?.Format ?? 0;
            if (format < 1) throw new FormatException("was not written by 'actors store backup'.");
            if (format > CurrentFormat) throw new FormatException($"has format {format}. Use the newer 'actors' that wrote it.");

            var manifest = JsonSerializer.Deserialize<BackupManifest>(json.Span, Json)!;
            return manifest.FindFault() is { } wrong ? throw new FormatException($"is damaged: {wrong}.") : manifest;
        }
        catch (JsonException mismatch)
        {
            throw new FormatException(
                $"is damaged, or was not written by 'actors store backup': {mismatch.Path} lacks a member or has another type.", mismatch);
        }
    }

    internal byte[] ToBytes() => [.. JsonSerializer.SerializeToUtf8Bytes(this, Json), (byte)'\n'];

    /// <summary>An import keeps the id, but the last backups of its file are not ours to remove.</summary>
    internal bool IsOfSameStore(BackupManifest other) => Provider == other.Provider && Ids.Intersect(other.Ids).Any();

    private string? FindFault()
    {
        if (Provider is not (Sqlite or Postgres)) return "its provider is unknown";
        var countMax = Provider == Sqlite ? 1 : Slots.Count;
        if (Databases.Count == 0 || Databases.Count > countMax) return $"it lists {Databases.Count} databases";

        var ranges = SlotRange.Split(Databases.Count);
        var hasGrown = Databases.Any(part => part?.Contents.IsSealed is true);
        foreach (var (index, part) in Databases.Index())
        {
            var name = $"database {index + 1}";
            if (part is null) return $"{name} is null";

            // No other name is ever opened, so a manifest cannot lead out of its folder.
            if (part.File != FileOf(Provider, index)) return $"the file of {name} must be '{FileOf(Provider, index)}'";
            var isMisplaced = !hasGrown && part.Contents.Slots != $"{ranges[index]}";
            if (isMisplaced) return $"{name} of {Databases.Count} must have the slots {ranges[index]}";
            if (!DatabaseContents.Tables.All(part.Contents.Rows.ContainsKey)) return $"{name} lacks the number of rows of a table";
        }

        return null;
    }

    private sealed record Header(int Format = 0);
}

/// <summary>One database of a backup.</summary>
/// <param name="File">The name of its file.</param>
/// <param name="Bytes">The size of the file.</param>
/// <param name="Sha256">The hash of the file, in hexadecimal.</param>
/// <param name="Contents">What the database had at the instant of the backup.</param>
/// <param name="PgDump">The major version of the pg_dump that wrote the file; 0 for SQLite.</param>
internal sealed record BackupPart(
    string File,
    long Bytes,
    string Sha256,
    DatabaseContents Contents,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int PgDump = 0);
