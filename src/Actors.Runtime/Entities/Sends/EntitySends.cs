using System.Diagnostics;
using Actors.Records;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>Delivers the sends of one entity in the background, one at a time to each target. It runs on the grain's scheduler.</summary>
internal sealed partial class EntitySends(
    RecordKey key, RecordCell<EntityState> cell, ISendTargets targets, ILogger logger, Action attempted, CancellationToken siloEnding)
{
    private const int ConcurrencyMax = 32;

    // The targets that are being called.
    private readonly HashSet<string> _busy = [];

    // The targets whose last attempt has left the send due. They wait for the next sweep.
    private readonly HashSet<string> _resting = [];

    private TaskCompletionSource? _recorded;

    /// <summary>Completes when the result of the next attempt is recorded.</summary>
    internal Task NextResult => (_recorded ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Begins to deliver what is due. The row stays due until each result is recorded, so nothing depends on this call.</summary>
    internal void Deliver()
    {
        var idle = SendMachine.Due(cell.Image.State, cell.Now)
            .Where(send => !_busy.Contains(send.Target) && !_resting.Contains(send.Target))
            .Take(ConcurrencyMax - _busy.Count)
            .ToList();
        foreach (var send in idle) _busy.Add(send.Target);
        foreach (var send in idle) _ = DeliverAsync(send.Target);
    }

    /// <summary>Delivers what is due, also to the targets that have not answered.</summary>
    internal void Wake()
    {
        _resting.Clear();
        Deliver();
    }

    private async Task DeliverAsync(string target)
    {
        Traces.Leave();
        try
        {
            if (!await AttemptAsync(target)) _resting.Add(target);
        }
        catch (Exception exception)
        {
            // The sender's own record cannot be read or written, so its other sends wait too.
            if (!siloEnding.IsCancellationRequested) LogInterrupted(exception, key);
            return;
        }
        finally
        {
            _busy.Remove(target);
        }

        Deliver();
        attempted();
    }

    /// <returns>Whether a result was recorded.</returns>
    private async Task<bool> AttemptAsync(string target)
    {
        // The newest state can have a send whose commit fails, and an outdated activation one that was cancelled.
        var due = await cell.ReadAsync((image, now) => SendMachine.Due(image.State, now).FirstOrDefault(send => send.Target == target));
        if (due is null) return false;

        var refusal = SendMachine.FindLastingFailure(due)
            ?? SendMachine.ValidateAge(due, targets.MemoryOf(due), cell.Now.Utc)
            ?? await SendAsync(due);
        var outcome = await RecordAsync(due.Name, refusal);
        if (outcome.Name is null) return false;

        _recorded?.SetResult();
        _recorded = null;
        if (refusal is { Code: ActorsErrorCode.Purged, Reason: SendMachine.TargetPurged }) LogPurged(due.Name, key, target);
        EntityInstruments.TimerFired(key.Kind[EntityAttribute.KindPrefix.Length..], outcome.Name, outcome.Delay);
        if (outcome.Failure is { } failure) LogFailed(due.Name, key, target, failure.Code, failure.Attempts);
        return true;
    }

    private async Task<Refusal?> SendAsync(StoredSend send)
    {
        send.Context.Enter();
        using var span = StartSpan(send);
        try
        {
            var refusal = await targets.SendAsync(key, send, siloEnding);
            if (refusal is not null) Traces.Fail(span, WireNames.Of(refusal.Code));
            return refusal;
        }
        catch (Exception exception) when (!siloEnding.IsCancellationRequested)
        {
            Traces.Fail(span, exception.GetType().Name);
            LogUnanswered(exception, send.Name, key, send.Target);
            return exception is RecordFaultException fault
                ? new Refusal(fault.Code, fault.Message)
                : new Refusal(ActorsErrorCode.OutcomeUnknown, FailureText.WithoutMessage(exception));
        }
    }

    private static Activity? StartSpan(StoredSend send)
        => Traces.Continue(send.Trace, "send", send.Kind, ActivityKind.Producer)?
            .SetTag("actors.record.kind", send.Kind)
            .SetTag("actors.record.key", send.Key)
            .SetTag("actors.command", send.Command);

    private async Task<TimerOutcome> RecordAsync(string name, Refusal? refusal)
    {
        try
        {
            return await cell.ExecuteAsync((image, now) => SendMachine.Record(image, name, refusal, now));
        }
        catch (Exception exception) when (refusal is not null && RecordFaults.IsUnstorable(exception))
        {
            // Without a message, the failure fits into the room that the record keeps for it.
            var brief = refusal with { Detail = "" };
            return await cell.ExecuteAsync((image, now) => SendMachine.Record(image, name, brief, now));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The send '{Send}' of '{Key}' was cancelled, because '{Target}' was purged.")]
    private partial void LogPurged(string send, RecordKey key, string target);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The sends of '{Key}' were interrupted. The next sweep continues.")]
    private partial void LogInterrupted(Exception exception, RecordKey key);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The send '{Send}' of '{Key}' has got no answer from '{Target}'. Retrying.")]
    private partial void LogUnanswered(Exception exception, string send, RecordKey key, string target);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "The send '{Send}' of '{Key}' to '{Target}' has failed with '{Code}' (attempt {Attempts}).")]
    private partial void LogFailed(string send, RecordKey key, string target, string code, int attempts);
}
