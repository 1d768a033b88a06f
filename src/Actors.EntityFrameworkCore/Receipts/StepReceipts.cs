using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Actors.Contracts;
using Actors.Participant;
using Actors.Records;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Actors.EntityFrameworkCore;

/// <summary>Commits the changes of a step or an undo with its receipt, by the rules of <see cref="SagaStep"/>.</summary>
internal sealed class StepReceipts(
    DbContext context, StepInvocation invocation, ILockedReceipts locked, CancellationToken cancellationToken)
{
    private const string NoResult = "null";

    private static readonly ConcurrentDictionary<Type, string?> Faults = [];

    internal static Task<TResult> ExecuteAsync<TResult>(
        DbContext context, StepInvocation invocation, Func<Task<TResult>> work, CancellationToken cancellationToken)
    {
        if (Faults.GetOrAdd(typeof(TResult), ExplainLoss) is { } loss) throw new InvalidOperationException(loss);
        return ReceiptAttempt.RunAsync(
            context,
            invocation,
            invocation.IdempotencyKey,
            locked => new StepReceipts(context, invocation, locked, cancellationToken).ExecuteAsync(work),
            cancellationToken);
    }

    /// <summary>A result that JSON does not keep would be wrong only after a fault, where no test looks.</summary>
    private static string? ExplainLoss(Type result)
    {
        if (result == typeof(object)) return null;
        if (result.IsAssignableTo(typeof(EntityEntry)))
        {
            return "The work of ExecuteOnceAsync returns the result of Add. Give its lambda a body in braces, so that it has no result.";
        }

        return JsonRoundTrip.Explain(result, ActorsJson.Stored) is [var loss, ..]
            ? $"The result of ExecuteOnceAsync cannot be stored as JSON, so nothing was done: {loss}. Return an id or a record."
            : null;
    }

    private static TResult Read<TResult>(string json) => json == NoResult ? default! : StoredJson.Default.Read<TResult>(json);

    private async Task<TResult> ExecuteAsync<TResult>(Func<Task<TResult>> work)
    {
        if (!locked.IsNew) return await ReplayAsync<TResult>().ConfigureAwait(false);

        var executing = invocation.Undoes is { } step ? UndoAsync(step, work) : DoAsync(work);
        var result = await executing.ConfigureAwait(false);
        var json = result is null ? NoResult : ActorsJson.WriteRequest(result);

        // The first attempt gets what a repeat would get.
        var stored = Read<TResult>(json);
        var text = ReceiptCipher.Encrypt(context, invocation.IdempotencyKey, json);
        await locked.CommitAsync(RecordedResponse.OfJson(200, text)).ConfigureAwait(false);
        return stored;
    }

    private async Task<TResult> ReplayAsync<TResult>()
    {
        var first = await locked.ReadResponseAsync().ConfigureAwait(false);
        var text = Encoding.UTF8.GetString(first.Body);
        if (first.IsSuccess) return Read<TResult>(ReceiptCipher.Decrypt(context, invocation.IdempotencyKey, text));

        var refusal = JsonSerializer.Deserialize<Problem>(text, JsonSerializerOptions.Web)!;
        throw new StepRefusedException(refusal.Code, refusal.Detail);
    }

    private async Task<TResult> DoAsync<TResult>(Func<Task<TResult>> work)
    {
        if (!invocation.IsRefusalFinal) return await SaveAsync(work).ConfigureAwait(false);

        await locked.BeginWorkAsync().ConfigureAwait(false);
        try
        {
            return await SaveAsync(work).ConfigureAwait(false);
        }
        catch (Exception thrown) when (thrown.Unwrap() is StepRefusedException refusal)
        {
            // No undo follows, so only this receipt stops an attempt that arrives late.
            await locked.DropWorkAsync().ConfigureAwait(false);
            var problem = JsonSerializer.Serialize(new Problem(refusal.Code, refusal.Message), JsonSerializerOptions.Web);
            await locked.CommitAsync(RecordedResponse.OfJson(409, problem)).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<TResult> UndoAsync<TResult>(string stepId, Func<Task<TResult>> work)
    {
        var step = await locked.LockStepAsync(stepId).ConfigureAwait(false);

        // The step may have had effects outside of this database, or may keep no receipts at all. So the saga decides it by a repeat.
        if (invocation.IsInDoubt && step == StepOutcome.Barred)
        {
            throw new StepRefusedException(SagaErrorCodes.NoReceipt, "This database has no receipt of the step, which is in doubt.");
        }

        if (!step.NeedsUndo(invocation.IsInDoubt)) return default!;

        var result = await SaveAsync(work).ConfigureAwait(false);
        await locked.MarkUndoneAsync(stepId).ConfigureAwait(false);
        return result;
    }

    private async Task<TResult> SaveAsync<TResult>(Func<Task<TResult>> work)
    {
        var result = await work().ConfigureAwait(false);
        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    private sealed record Problem(string Code, string Detail);
}
