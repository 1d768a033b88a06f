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
    /// For the undo of a step in doubt, it is called only if the step has succeeded.
    /// The result is executed into memory before the commit, and sent after it.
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
        await SweepAsync(http, connection, id).ConfigureAwait(false);
        await using var transaction = await connection.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);
        var receipts = new ReceiptTable(connection, transaction, cancellationToken);

        // If the same request is in progress elsewhere, this waits until that transaction has ended.
        if (!await receipts.TryAddAsync(id).ConfigureAwait(false)) return await RepeatAsync(http, receipts, id).ConfigureAwait(false);

        var step = await DecideStepInDoubtAsync(headers, receipts).ConfigureAwait(false);
        if (step == StepOutcome.Barred && headers["Actors-Other-Host"] == "true")
        {
            const string Detail = "This database has no receipt of the step, but its host may use another one.";
            return Results.Problem(Detail, statusCode: StatusCodes.Status424FailedDependency, extensions: [new("code", "no-receipt")]);
        }

        var isPivot = headers["Actors-Pivot"] == "true";
        if (isPivot) await transaction.SaveAsync(BeforeWork, cancellationToken).ConfigureAwait(false);
        var isUnneeded = step is StepOutcome.Barred or StepOutcome.Refused;
        var result = isUnneeded ? Results.Ok() : await work(transaction).ConfigureAwait(false);
        var response = await RecordedResponse.RecordAsync(http, result).ConfigureAwait(false);
        var status = response.StatusCode;
        if (isPivot && status is 409 or 422) await transaction.RollbackAsync(BeforeWork, cancellationToken).ConfigureAwait(false);
        else if (status is < 200 or > 299 or 202) return response;
        await receipts.StoreAsync(id, response).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        return response;
    }

    /// <summary>Returns what became of the step that the request undoes; null unless it is the undo of a step in doubt.</summary>
    private static async Task<StepOutcome?> DecideStepInDoubtAsync(IHeaderDictionary headers, ReceiptTable receipts)
    {
        // Without a doubt, the saga's record counts: the receipt may have expired, or an operator may have done the step by hand.
        if (headers["Actors-In-Doubt"] != "true") return null;
        var stepId = headers["Actors-Undoes"].ToString();
        if (stepId.Length == 0) return null;

        // This waits for a step in progress. If it adds the receipt, that refuses the step when it arrives later.
        if (await receipts.TryAddAsync(stepId).ConfigureAwait(false)) return StepOutcome.Barred;

        return await receipts.FindStatusAsync(stepId).ConfigureAwait(false) switch
        {
            null => StepOutcome.Barred,
            >= 200 and <= 299 => StepOutcome.Executed,
            _ => StepOutcome.Refused,
        };
    }

    private static async Task<IResult> RepeatAsync(HttpContext http, ReceiptTable receipts, string id)
    {
        if (await receipts.FindAsync(id).ConfigureAwait(false) is { } first) return first;
        var undone = Results.Problem("The saga has undone this step before it arrived.", statusCode: StatusCodes.Status409Conflict);
        return await RecordedResponse.RecordAsync(http, undone).ConfigureAwait(false);
    }

    /// <summary>The keys of sagas are random hexadecimal digits, so one request in 16 cleans a random part of the table.</summary>
    private static async Task SweepAsync(HttpContext http, DbConnection connection, string id)
    {
        if (!id.EndsWith('0')) return;
        try
        {
            await new ReceiptTable(connection, transaction: null, http.RequestAborted).DeleteExpiredAfterAsync(id).ConfigureAwait(false);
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

    /// <summary>What the receipt of a step says. No later attempt of the step can change it.</summary>
    private enum StepOutcome
    {
        /// <summary>An undo, this one or an earlier one, came first. The step may still have run in another host's database.</summary>
        Barred,

        /// <summary>Its refusal is stored, and its changes were rolled back.</summary>
        Refused,

        /// <summary>Its changes are committed.</summary>
        Executed,
    }
}
