using Actors.Hosting;
using Actors.Storage;

namespace Actors.Records;

/// <summary>Creates the exceptions of commands that a cell could not carry out.</summary>
internal static class RecordFaults
{
    internal static RecordFaultException Fenced(RecordKey key, string why, Exception? exception = null) => new(
        ActorsErrorCode.Fenced, $"Nothing was written to '{key}' because {why}. Retry the request.", exception);

    internal static RecordFaultException Unknown(RecordKey key, Exception exception) => new(
        ActorsErrorCode.OutcomeUnknown, $"The outcome of the write to '{key}' is unknown. Retry the request with the same id.", exception);

    internal static RecordFaultException Overloaded(RecordKey key, string why, Exception? exception = null) => new(
        ActorsErrorCode.Overloaded, $"Nothing was written to '{key}'. {why}", exception);

    internal static RecordFaultException NoMemory()
    {
        MemoryGuard.CountRefusal();
        return new RecordFaultException(ActorsErrorCode.Overloaded, MemoryGuard.NoRoom);
    }
}
