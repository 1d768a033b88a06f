using System.Diagnostics;
using Actors.Records;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>Fires the due timers of one entity, and reports what became of them.</summary>
internal sealed partial class EntityTimers(
    RecordKey key, RecordCell<EntityState> cell, EntityRegistry registry, ISendTargets targets, ILogger logger)
{
    private string TypeName => key.Kind[EntityAttribute.KindPrefix.Length..];

    /// <summary>
    /// Fires the timers that are due now. They share commits. A timer that their commands set waits for the next sweep, so that a handler
    /// which always sets one cannot keep the sweeper.
    /// </summary>
    /// <returns>Whether any was due.</returns>
    internal async Task<bool> FireDueAsync()
    {
        if (cell.Now.IsPaused) return false;
        var due = TimerMachine.Due(cell.Image.State, cell.Now.Utc);
        await Task.WhenAll(due.Select(FireAsync));
        return !due.IsEmpty;
    }

    private async Task FireAsync(string name)
    {
        // The request that has found the timer due did not cause it.
        Traces.Leave();
        using var span = StartSpan(name);
        var trace = Traces.Current;
        TimerOutcome outcome;
        try
        {
            outcome = await cell.ExecuteAsync((image, now) => registry.Find(TypeName) is { } type
                ? TimerMachine.Fire(image, type, key.Key, name, now, targets, trace)
                : TimerMachine.Fail(image, name, registry.RefuseUnknown(TypeName), now));
        }
        catch (Exception exception) when (exception is not RecordFaultException { IsRefused: false })
        {
            // The handler's result, or the message of its failure, cannot be stored.
            outcome = await cell.ExecuteAsync((image, now) => TimerMachine.Fail(image, name, exception, now));
        }

        if (outcome.Name is not null) EntityInstruments.TimerFired(TypeName, outcome.Name, outcome.Delay);
        if (outcome.Failure is not { } failure) return;

        Traces.Fail(span, failure.Code);
        LogFailed(outcome.Exception, name, key, failure.Code, failure.Attempts);
    }

    private Activity? StartSpan(string name)
    {
        if (!Traces.IsListened) return null;
        if (TimerList.Find(cell.Image.State?.Timers, name) is not { Trace: not null } timer) return null;

        return Traces.Link([timer.Trace], "timer", $"{key.Kind}/{timer.Command}", ActivityKind.Internal)?
            .SetTag("actors.record.kind", key.Kind)
            .SetTag("actors.record.key", key.Key)
            .SetTag("actors.timer", name);
    }

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "The timer '{Timer}' of '{Key}' has failed with '{Code}' (attempt {Attempts}). Retrying.")]
    private partial void LogFailed(Exception? exception, string timer, RecordKey key, string code, int attempts);
}
