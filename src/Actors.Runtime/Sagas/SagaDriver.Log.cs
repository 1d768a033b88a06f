using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

internal sealed partial class SagaDriver
{
    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}' is stuck at step '{Step}' ({Code}): {Detail} An operator must retry, cancel or terminate it.")]
    private partial void LogStuck(RecordKey key, string step, string code, string detail);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' continues at step '{Step}', whose receipt from before the upgrade may have expired. "
            + "The step or its undo may take effect twice, or the undo not at all. Check the step's target.")]
    private partial void LogReceiptExpired(RecordKey key, string step);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}' is waiting ({Code}): {Detail}")]
    private partial void LogWaiting(RecordKey key, string code, string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saga '{Key}': step '{Step}' (undo: {Undo}), attempt {Attempt} failed ({Code}): {Detail}")]
    private partial void LogAttemptFailed(RecordKey key, string step, bool undo, int attempt, string code, string detail);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saga '{Key}' is no longer executed by this activation. Another activation will continue it.")]
    private partial void LogFault(Exception exception, RecordKey key);

    [LoggerMessage(Level = LogLevel.Information, Message = "Saga '{Key}' could not be handed over. Another activation will continue it when its lease has expired.")]
    private partial void LogHandOverFailed(Exception exception, RecordKey key);

    [LoggerMessage(Level = LogLevel.Error, Message = "Saga '{Key}' failed with an unexpected error. Another activation will continue it when its lease has expired.")]
    private partial void LogBroken(Exception exception, RecordKey key);
}
