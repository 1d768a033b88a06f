using Actors.Storage.Import;
using Npgsql;
using NpgsqlTypes;

namespace Actors.Storage.Postgres.Import;

/// <summary>Writes and reads whole tables with binary COPY, one row at a time and without a time limit.</summary>
internal sealed class ImportCopy(NpgsqlConnection connection)
{
    // PostgreSQL counts microseconds from 2000.
    private const long MicrosecondsFrom1970To2000 = 946_684_800_000_000;

    internal void Write(ImportTable table, IEnumerable<object?[]> rows)
    {
        var columns = string.Join(", ", table.Columns.Select(column => column.Name));
        using var writer = connection.BeginBinaryImport($"copy actors.{table.Name} ({columns}) from stdin (format binary)");
        writer.Timeout = Timeout.InfiniteTimeSpan;
        foreach (var row in rows)
        {
            writer.StartRow();
            for (var i = 0; i < row.Length; i++) Write(writer, row[i], table.Columns[i].Type);
        }

        writer.Complete();
    }

    internal IEnumerable<object?[]> Read(ImportTable table)
    {
        var columns = string.Join(", ", table.Columns.Select(ExpressionOf));
        using var reader = connection.BeginBinaryExport($"copy (select {columns} from actors.{table.Name}) to stdout (format binary)");
        reader.Timeout = Timeout.InfiniteTimeSpan;
        while (reader.StartRow() >= 0) yield return [.. table.Columns.Select(column => Read(reader, column.Type))];
    }

    private static void Write(NpgsqlBinaryImporter writer, object? value, ImportType type)
    {
        switch (value)
        {
            case null:
                writer.WriteNull();
                break;
            case string text:
                writer.Write(text, NpgsqlDbType.Text);
                break;
            case string[] tags:
                writer.Write(tags, NpgsqlDbType.Array | NpgsqlDbType.Text);
                break;
            case Guid id:
                writer.Write(id, NpgsqlDbType.Uuid);
                break;
            case long slot when type == ImportType.Slot:
                writer.Write((short)slot, NpgsqlDbType.Smallint);
                break;
            case long instant when type == ImportType.Instant:
                writer.Write(instant - MicrosecondsFrom1970To2000, NpgsqlDbType.TimestampTz);
                break;
            default:
                // The binary form of xid8 is that of bigint.
                writer.Write((long)value, NpgsqlDbType.Bigint);
                break;
        }
    }

    // The server converts the values back, so that a wrong conversion above does not cancel itself out.
    private static string ExpressionOf(ImportColumn column) => column.Type switch
    {
        ImportType.Instant => $"(extract(epoch from {column.Name}) * 1000000)::bigint",
        ImportType.Slot or ImportType.Transaction => $"{column.Name}::text::bigint",
        _ => column.Name,
    };

    private static object? Read(NpgsqlBinaryExporter reader, ImportType type)
    {
        if (reader.IsNull)
        {
            reader.Skip();
            return null;
        }

        return type switch
        {
            ImportType.Text => reader.Read<string>(NpgsqlDbType.Text),
            ImportType.Tags => reader.Read<string[]>(NpgsqlDbType.Array | NpgsqlDbType.Text),
            ImportType.Id => reader.Read<Guid>(NpgsqlDbType.Uuid),
            _ => reader.Read<long>(NpgsqlDbType.Bigint),
        };
    }
}
