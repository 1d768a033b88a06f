using System.Data;
using System.Data.Common;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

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
public static partial class SagaStep
{
    private const string BeforeWork = "actors_before_work";

    /// <summary>
    /// Creates the table <c>actors_receipts</c> if it does not exist, and deletes receipts older than 100 days. Call it when the service starts.
    /// After that, requests delete such receipts.
    /// </summary>
    /// <param name="connection">A connection to the database that the steps change.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public static async Task PrepareAsync(DbConnection connection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connection);
        await OpenAsync(connection, cancellationToken).ConfigureAwait(false);
        var receipts = new ReceiptTable(connection, transaction: null, cancellationToken);
        await receipts.CreateAsync().ConfigureAwait(false);
        await receipts.DeleteExpiredAsync().ConfigureAwait(false);
    }

    /// <summary>Executes the request of a saga's step or undo, or returns the response of the first time.</summary>
    /// <param name="http">The request. A step and its undo need different requests, but the same database.</param>
    /// <param name="connection">A connection to the service's database. It is opened if it is closed.</param>
    /// <param name="work">
    /// Makes the changes in the transaction and returns the response, such as <c>Results.Ok(value)</c>. The transaction is committed if the status is 200 to
    /// 299, except 202. Otherwise it is rolled back, and the step counts as refused (4xx), or is tried again (202, 5xx). Refuse with 409 or 422:
    /// for a pivot, such a response is kept, so that a late attempt is not executed after the saga has compensated.
    /// For an undo, it is not called if the step is already undone, or if the step is in doubt and has not succeeded.
    /// The result is executed into memory before the commit, and sent after it.
    /// </param>
    /// <returns>
    /// The response. 400 if the request has no Idempotency-Key, and 409 with the code <c>step-undone</c> if its step was undone.
    /// </returns>
    public static async Task<IResult> HandleAsync(HttpContext http, DbConnection connection, Func<DbTransaction, Task<IResult>> work)
    {
        ArgumentNullException.ThrowIfNull(http);
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(work);
        var headers = http.Request.Headers;
        if (headers["Idempotency-Key"].ToString() is not { Length: > 0 } id) return Results.Problem("The request has no header 'Idempotency-Key'.", statusCode: StatusCodes.Status400BadRequest);
        var cancellationToken = http.RequestAborted;
        await OpenAsync(connection, cancellationToken).ConfigureAwait(false);
        await SweepAsync(http, connection, id).ConfigureAwait(false);
        await using var transaction = await connection.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);
        var receipts = new ReceiptTable(connection, transaction, cancellationToken);

        // If the same request is in progress elsewhere, this waits until that transaction has ended.
        var isNew = await receipts.LockOrAddAsync(id).ConfigureAwait(false);
        if (!isNew) return await receipts.ReadResponseAsync(id).ConfigureAwait(false);

        var stepId = headers["Actors-Undoes"].ToString();
        var executing = stepId.Length == 0 ? DoAsync(http, transaction, work) : UndoAsync(http, transaction, work, receipts, stepId);
        var (response, isKept) = await executing.ConfigureAwait(false);
        if (!isKept) return response;

        await receipts.StoreAsync(id, response).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        return response;
    }

    private static async Task<Execution> DoAsync(HttpContext http, DbTransaction transaction, Func<DbTransaction, Task<IResult>> work)
    {
        var isPivot = http.Request.Headers["Actors-Pivot"] == "true";
        if (isPivot) await transaction.SaveAsync(BeforeWork, http.RequestAborted).ConfigureAwait(false);
        var execution = await RespondAsync(http, await work(transaction).ConfigureAwait(false)).ConfigureAwait(false);
        if (!isPivot || !execution.Response.IsRefusal) return execution;

        await transaction.RollbackAsync(BeforeWork, http.RequestAborted).ConfigureAwait(false);
        return execution with { IsKept = true };
    }

    private static async Task<Execution> UndoAsync(
        HttpContext http, DbTransaction transaction, Func<DbTransaction, Task<IResult>> work, ReceiptTable receipts, string stepId)
    {
        // This waits for the step, and for another undo of it. If it adds the receipt, that refuses the step when it arrives later.
        await receipts.LockOrAddAsync(stepId).ConfigureAwait(false);
        var step = await receipts.ReadOutcomeAsync(stepId).ConfigureAwait(false);

        var isInDoubt = http.Request.Headers["Actors-In-Doubt"] == "true";
        if (!step.NeedsUndo(isInDoubt)) return await RespondAsync(http, Results.Ok()).ConfigureAwait(false);

        var execution = await RespondAsync(http, await work(transaction).ConfigureAwait(false)).ConfigureAwait(false);
        if (execution.IsKept) await receipts.MarkUndoneAsync(stepId).ConfigureAwait(false);
        return execution;
    }

    private static async Task<Execution> RespondAsync(HttpContext http, IResult result)
    {
        var response = await RecordedResponse.RecordAsync(http, result).ConfigureAwait(false);
        return new Execution(response, IsKept: response.IsSuccess);
    }

    private static async Task SweepAsync(HttpContext http, DbConnection connection, string id)
    {
        try
        {
            await new ReceiptTable(connection, transaction: null, http.RequestAborted).SweepAsync(id).ConfigureAwait(false);
        }
        catch (DbException exception)
        {
            LogSweepFailed(http.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(SagaStep)), exception);
        }
    }

    private static Task OpenAsync(DbConnection connection, CancellationToken cancellationToken)
        => connection.State == ConnectionState.Open ? Task.CompletedTask : connection.OpenAsync(cancellationToken);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Expired rows of actors_receipts were not deleted. The request continues.")]
    private static partial void LogSweepFailed(ILogger logger, Exception exception);

    /// <summary>A response, and whether its transaction is committed with it as the receipt.</summary>
    private sealed record Execution(RecordedResponse Response, bool IsKept);
}
