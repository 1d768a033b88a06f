using System.Data;
using System.Data.Common;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Participant;

/// <summary>
/// Handles the requests of sagas, which can arrive twice, late, or an undo before its step. The receipt of a request is committed in the same transaction as
/// its changes, so they are made once. Works with PostgreSQL and SQLite.
/// </summary>
/// <example>
/// <code>
/// await using (var connection = data.CreateConnection()) await SagaStep.PrepareAsync(connection);
///
/// app.MapPost("/bookings", async (HttpContext http, Booking booking, NpgsqlDataSource data) =>
/// {
///     await using var connection = data.CreateConnection();
///     return await SagaStep.HandleAsync(http, connection, async transaction =>
///     {
///         var number = await BookAsync(transaction, booking);
///         return number is null ? Results.Problem("The flight is full.", statusCode: 409) : Results.Ok(new { number });
///     });
/// });
/// </code>
/// </example>
public static class SagaStep
{
    private const string BeforeWork = "actors_before_work";

    /// <summary>Sagas can undo a step whose outcome they do not know for 89 days.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(100);

    /// <summary>
    /// Creates the table <c>actors_receipts</c> if it does not exist, and deletes receipts older than 100 days. Call it when the service starts.
    /// </summary>
    /// <param name="connection">A connection to the database that the steps change.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public static async Task PrepareAsync(DbConnection connection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connection);
        await OpenAsync(connection, cancellationToken).ConfigureAwait(false);
        await ExecuteAsync(connection, null, "CREATE TABLE IF NOT EXISTS actors_receipts (id text PRIMARY KEY, status integer, response text, created_at bigint NOT NULL)", cancellationToken).ConfigureAwait(false);
        await ExecuteAsync(connection, null, "DELETE FROM actors_receipts WHERE created_at < @at", cancellationToken, ("at", Now() - (long)Retention.TotalSeconds)).ConfigureAwait(false);
    }

    /// <summary>Executes the request of a saga's step or undo, or returns the response of the first time.</summary>
    /// <param name="http">The request. A step and its undo need different requests, but the same database.</param>
    /// <param name="connection">A connection to the service's database. It is opened if it is closed.</param>
    /// <param name="work">
    /// Makes the changes in the transaction and returns the response, such as <c>Results.Ok(value)</c>. The transaction is committed if the status is 200 to
    /// 299, except 202. Otherwise it is rolled back, and the step counts as refused (4xx), or is tried again (202, 5xx). Refuse with 409 or 422:
    /// for a pivot, such a response is kept, so that a late attempt is not executed after the saga has compensated.
    /// </param>
    /// <returns>The response. 400 if the request has no Idempotency-Key, and 409 if the step was undone before it arrived.</returns>
    public static async Task<IResult> HandleAsync(HttpContext http, DbConnection connection, Func<DbTransaction, Task<IResult>> work)
    {
        ArgumentNullException.ThrowIfNull(http);
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(work);
        var headers = http.Request.Headers;
        if (headers["Idempotency-Key"].ToString() is not { Length: > 0 } id) return Results.Problem("The request has no header 'Idempotency-Key'.", statusCode: StatusCodes.Status400BadRequest);
        var cancellationToken = http.RequestAborted;
        await OpenAsync(connection, cancellationToken).ConfigureAwait(false);
        await using var transaction = await connection.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);

        // If the same request is in progress elsewhere, this waits until that transaction has ended.
        if (!await AddAsync(transaction, id, cancellationToken).ConfigureAwait(false)) return await RepeatAsync(transaction, id, cancellationToken).ConfigureAwait(false);

        // The saga does not know whether the step was executed. If it was not, the receipt that this adds refuses it later.
        var isUnneeded = headers["Actors-In-Doubt"] == "true" && headers["Actors-Undoes"].ToString() is { Length: > 0 } undone
            && await AddAsync(transaction, undone, cancellationToken).ConfigureAwait(false);
        var isPivot = headers["Actors-Pivot"] == "true";
        if (isPivot) await transaction.SaveAsync(BeforeWork, cancellationToken).ConfigureAwait(false);
        var result = isUnneeded ? Results.Ok() : await work(transaction).ConfigureAwait(false);
        if (result is INestedHttpResult either) result = either.Result;
        var status = (result as IStatusCodeHttpResult)?.StatusCode ?? StatusCodes.Status200OK;
        if (isPivot && status is 409 or 422) await transaction.RollbackAsync(BeforeWork, cancellationToken).ConfigureAwait(false);
        else if (status is < 200 or > 299 or 202) return result;
        var value = (result as IValueHttpResult)?.Value;
        var options = http.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        var response = value is null ? "null" : JsonSerializer.Serialize(value, value.GetType(), options);
        await ExecuteAsync(
            connection, transaction, "UPDATE actors_receipts SET status = @status, response = @response WHERE id = @id", cancellationToken,
            ("status", status < 300 ? StatusCodes.Status200OK : status), ("response", response), ("id", id)).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    /// <summary>Adds a receipt without a response. Returns false if there is one.</summary>
    private static async Task<bool> AddAsync(DbTransaction transaction, string id, CancellationToken cancellationToken) => await ExecuteAsync(
        transaction.Connection!, transaction, "INSERT INTO actors_receipts (id, created_at) VALUES (@id, @at) ON CONFLICT DO NOTHING", cancellationToken, ("id", id), ("at", Now())).ConfigureAwait(false) > 0;

    private static async Task<IResult> RepeatAsync(DbTransaction transaction, string id, CancellationToken cancellationToken)
    {
        await using var command = Create(transaction.Connection!, transaction, "SELECT response, status FROM actors_receipts WHERE id = @id AND response IS NOT NULL", ("id", id));
        await using var receipt = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        return await receipt.ReadAsync(cancellationToken).ConfigureAwait(false)
            ? Results.Content(receipt.GetString(0), "application/json", statusCode: receipt.GetInt32(1))
            : Results.Problem("The saga has undone this step before it arrived.", statusCode: StatusCodes.Status409Conflict);
    }

    private static Task OpenAsync(DbConnection connection, CancellationToken cancellationToken)
        => connection.State == ConnectionState.Open ? Task.CompletedTask : connection.OpenAsync(cancellationToken);

    private static async Task<int> ExecuteAsync(
        DbConnection connection, DbTransaction? transaction, string sql, CancellationToken cancellationToken, params (string Name, object Value)[] parameters)
    {
        await using var command = Create(connection, transaction, sql, parameters);
        return await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    private static DbCommand Create(DbConnection connection, DbTransaction? transaction, string sql, params (string Name, object Value)[] parameters)
    {
        var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (sql, transaction);
        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        return command;
    }

    private static long Now() => DateTimeOffset.UtcNow.ToUnixTimeSeconds();
}
