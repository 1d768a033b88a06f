using Actors.Hosting;
using Actors.Storage;

namespace Actors.Records;

/// <summary>Creates the exceptions of commands that a cell could not carry out.</summary>
internal static class RecordFaults
{
    /// <summary>Is stored instead of an error's text for which the store has refused a write.</summary>
    internal const string TextNotStored = "The text of this error could not be stored.";

    /// <summary>Whether nothing was written, and the same decision could never be.</summary>
    internal static bool IsUnstorable(Exception exception)
        => exception is RecordTooLargeException or RecordFaultException { IsRefused: true };

    internal static RecordFaultException Fenced(RecordKey key, string why, Exception? exception = null) => new(
        ActorsErrorCode.Fenced, $"Nothing was written to '{key}' because {why}. Retry the request.", exception);

    internal static RecordFaultException Unknown(RecordKey key, Exception exception) => new(
        ActorsErrorCode.OutcomeUnknown, $"The outcome of the write to '{key}' is unknown. Retry the request with the same id.", exception);

    internal static RecordFaultException Overloaded(RecordKey key, string why, Exception? exception = null) => new(
        ActorsErrorCode.Overloaded, $"Nothing was written to '{key}'. {why}", exception);

    internal static RecordFaultException Refused(RecordKey key, ArgumentException refusal) => new(
        ActorsErrorCode.InvalidRequest, $"Nothing was written to '{key}'. {refusal.Message}", refusal);

    internal static RecordFaultException Undecryptable(RecordKey key, Exception? exception = null) => Unreadable(
        $"'{key}' cannot be decrypted. Add its key to Actors:Storage:SecretKeys. If the key is there, the row is damaged.", exception);

    /// <summary>The exception's message can quote the row, so only the log has it.</summary>
    internal static RecordFaultException Damaged(RecordKey key, Exception exception)
        => Unreadable($"The stored state of '{key}' is damaged, and cannot be read.", exception);

    internal static RecordFaultException Unreadable(string message, Exception? exception)
        => new(ActorsErrorCode.Unavailable, message, exception) { IsUnreadable = true };

    internal static RecordFaultException NoMemory()
    {
        MemoryGuard.CountRefusal();
        return new RecordFaultException(ActorsErrorCode.Overloaded, MemoryGuard.NoRoom);
    }
}
