using System.Text;
using System.Text.Json;
using Actors.Storage.Backups;
using Actors.Storage.Import;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Import;

/// <summary>Reads values strictly. SQLite stores anything in any column, and its driver would convert what does not fit.</summary>
internal static class ImportValues
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="StoreTaskException">PostgreSQL cannot store a value.</exception>
    internal static object?[] ReadRow(SqliteDataReader reader, ImportTable table)
    {
        var row = new object?[table.Columns.Count];
        for (var i = 0; i < row.Length; i++)
        {
            try
            {
                row[i] = reader.IsDBNull(i) ? null : Read(reader, i, table.Columns[i].Type);
            }
            catch (Exception exception) when (exception is FormatException or DecoderFallbackException or JsonException)
            {
                var fault = exception is DecoderFallbackException ? "It is not UTF-8." : exception.Message;
                throw new StoreTaskException(
                    StoreTaskFault.Failed,
                    $"PostgreSQL cannot store the column '{table.Columns[i].Name}' of the {table.Name} {NameOf(reader, table)}. {fault} "
                    + "Change or delete it, with a node on the file or with sqlite3, then import again.",
                    exception);
            }
        }

        return row;
    }

    private static object Read(SqliteDataReader reader, int ordinal, ImportType type) => type switch
    {
        ImportType.Text => CheckText(ReadText(reader, ordinal)),
        ImportType.Tags => Array.ConvertAll(JsonSerializer.Deserialize<string?[]>(ReadText(reader, ordinal)) ?? [null], CheckText),
        ImportType.Id when reader.GetValue(ordinal) is byte[] { Length: 16 } id => new Guid(id, bigEndian: true),
        ImportType.Slot when reader.GetValue(ordinal) is long slot and >= 0 and < Slots.Count => slot,
        ImportType.Number or ImportType.Instant or ImportType.Transaction when reader.GetValue(ordinal) is long number => number,
        _ => throw new FormatException("It has the wrong type or size."),
    };

    private static string ReadText(SqliteDataReader reader, int ordinal) => StrictUtf8.GetString(reader.GetFieldValue<byte[]>(ordinal));

    private static string CheckText(string? text) => text switch
    {
        null => throw new FormatException("It contains null."),
        _ when StoredText.CanBeKept(text) => text,
        _ => throw new FormatException("It contains the character NUL (U+0000)."),
    };

    // The first two columns of each table identify a row well enough to find it.
    private static string NameOf(SqliteDataReader reader, ImportTable table) => table == ImportTable.Receipts
        ? $"with the id {Convert.ToHexString(reader.GetFieldValue<byte[]>(0))}"
        : $"'{reader.GetValue(1)}' of the kind '{reader.GetValue(0)}'";
}
