using System.Data.Common;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Actors.Participant;

/// <summary>
/// The table <c>actors_receipts</c>. A receipt has the status and the text of a response. A response with more than plain JSON has a second
/// row, so the table needs no migration, and instances with an earlier package still read the first.
/// </summary>
internal sealed class ReceiptTable(
    DbConnection connection, DbTransaction? transaction, CancellationToken cancellationToken, string table = ReceiptTable.Name)
{
    internal const string Name = "actors_receipts";

    /// <summary>This text marks the receipt of a step as undone. It is a stored format, so it must not change.</summary>
    private const string UndoneText =
        """{"status":409,"code":"step-undone","detail":"A saga has undone the step with this key. Use another key for a new request."}""";

    internal static readonly RecordedResponse Undone = new(
        StatusCodes.Status409Conflict,
        new() { [HeaderNames.ContentType] = ["application/problem+json"] },
        Encoding.UTF8.GetBytes(UndoneText));

    /// <summary>Sagas can undo a step whose outcome they do not know for 89 days.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(100);

    /// <summary>Columns of the application's own, which each new row needs.</summary>
    internal IReadOnlyList<FixedColumn> FixedColumns { get; init; } = [];

    private string FixedNames => string.Concat(FixedColumns.Select(column => $", {column.Name}"));

    private string FixedValues => string.Concat(FixedColumns.Select(column => $", {column.Value}"));

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    private static long Oldest => Now - (long)Retention.TotalSeconds;

    internal Task CreateAsync() => ExecuteAsync(
        "CREATE TABLE IF NOT EXISTS actors_receipts (id text PRIMARY KEY, status integer, response text, created_at bigint NOT NULL)");

    internal Task DeleteExpiredAsync() => ExecuteAsync("DELETE FROM actors_receipts WHERE created_at < @at", ("at", Oldest));

    /// <summary>The keys of sagas are random hexadecimal digits, so one request in 16 cleans a random part of the table.</summary>
    internal Task SweepAsync(string id) => id.EndsWith('0') ? DeleteExpiredAfterAsync(id) : Task.CompletedTask;

    /// <summary>Looks at the 256 rows after an id only. That needs no index of times, and is quick in a table of any size.</summary>
    private Task<int> DeleteExpiredAfterAsync(string id) => ExecuteAsync(
        """
        DELETE FROM actors_receipts WHERE created_at < @at AND id > @id
        AND id <= (SELECT max(id) FROM (SELECT id FROM actors_receipts WHERE id > @id ORDER BY id LIMIT 256) AS nearby)
        """,
        ("at", Oldest),
        ("id", id));

    /// <summary>
    /// Locks a receipt until the transaction ends, and waits for a request that has locked it. Returns true if there was none, and one
    /// without a response was added.
    /// </summary>
    internal async Task<bool> LockOrAddAsync(string id)
    {
        var insert = $"INSERT INTO actors_receipts (id, created_at{FixedNames}) VALUES (@id, @at{FixedValues}) ON CONFLICT DO NOTHING";

        // SQLite has no SELECT FOR UPDATE.
        const string Lock = "UPDATE actors_receipts SET created_at = created_at WHERE id = @id";

        // An expired receipt can be deleted between the two statements.
        while (await ExecuteAsync(insert, ("id", id), ("at", Now)).ConfigureAwait(false) == 0)
        {
            if (await ExecuteAsync(Lock, ("id", id)).ConfigureAwait(false) > 0) return false;
        }

        return true;
    }

    /// <summary>Replaces the response of a step with a refusal, which instances with an earlier package repeat too.</summary>
    internal Task MarkUndoneAsync(string stepId) => StoreAsync(stepId, Undone);

    internal async Task StoreAsync(string id, RecordedResponse response)
    {
        var isText = Utf8.IsValid(response.Body) && !response.Body.Contains((byte)0);
        var text = isText ? Encoding.UTF8.GetString(response.Body) : "null";
        await WriteAsync(id, response.StatusCode, text).ConfigureAwait(false);

        var headers = new Dictionary<string, string?[]>(response.Headers, StringComparer.OrdinalIgnoreCase);
        headers.Remove(HeaderNames.ContentLength);
        headers.Remove(HeaderNames.SetCookie);
        var details = JsonSerializer.Serialize(new Details(headers, isText ? null : response.Body));
        if (details == JsonSerializer.Serialize(DefaultDetails(text))) return;
        await WriteAsync(DetailsId(id), response.StatusCode, details).ConfigureAwait(false);
    }

    /// <summary>Returns the response to a repeat. A receipt has none if an undo has added it.</summary>
    internal async Task<RecordedResponse> ReadResponseAsync(string id)
    {
        if (await ReadAsync(id).ConfigureAwait(false) is not { } receipt) return Undone;
        var second = await ReadAsync(DetailsId(id)).ConfigureAwait(false);
        var details = second is null ? DefaultDetails(receipt.Text) : JsonSerializer.Deserialize<Details>(second.Text)!;
        return new RecordedResponse(receipt.Status, details.Headers, details.Bytes ?? Encoding.UTF8.GetBytes(receipt.Text));
    }

    internal async Task<StepOutcome> ReadOutcomeAsync(string stepId)
        => await ReadAsync(stepId).ConfigureAwait(false) is { } receipt ? OutcomeOf(receipt.Status, receipt.Text) : StepOutcome.Barred;

    internal static StepOutcome OutcomeOf(int status, string text) => (status, text) switch
    {
        ( >= 200 and <= 299, _) => StepOutcome.Executed,
        (_, UndoneText) => StepOutcome.Undone,
        _ => StepOutcome.Refused,
    };

    // No header contains a line break, so this is not the key of another request.
    private static string DetailsId(string id) => $"{id}\n";

    private static Details DefaultDetails(string text)
        => new(text.Length == 0 ? [] : new() { [HeaderNames.ContentType] = [RecordedResponse.Json] }, Bytes: null);

    private Task<int> WriteAsync(string id, int status, string text) => ExecuteAsync(
        $"""
        INSERT INTO actors_receipts (id, status, response, created_at{FixedNames}) VALUES (@id, @status, @response, @at{FixedValues})
        ON CONFLICT (id) DO UPDATE SET status = @status, response = @response, created_at = @at
        """,
        ("id", id),
        ("status", status),
        ("response", text),
        ("at", Now));

    private async Task<Row?> ReadAsync(string id)
    {
        const string Select = "SELECT status, response FROM actors_receipts WHERE id = @id AND response IS NOT NULL";
        await using var command = Create(Select, ("id", id));
        await using var rows = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        return await rows.ReadAsync(cancellationToken).ConfigureAwait(false) ? new Row(rows.GetInt32(0), rows.GetString(1)) : null;
    }

    private async Task<int> ExecuteAsync(string sql, params (string Name, object Value)[] parameters)
    {
        await using var command = Create(sql, parameters);
        return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    private DbCommand Create(string sql, params (string Name, object Value)[] parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql.Replace(Name, table, StringComparison.Ordinal);
        command.Transaction = transaction;
        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        return command;
    }

    private sealed record Row(int Status, string Text);

    private sealed record Details(Dictionary<string, string?[]> Headers, byte[]? Bytes);
}

/// <summary>A column that has the same value in each row.</summary>
/// <param name="Name">The quoted name.</param>
/// <param name="Value">An SQL literal.</param>
internal sealed record FixedColumn(string Name, string Value);
