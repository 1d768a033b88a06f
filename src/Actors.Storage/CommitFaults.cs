using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Logs failed commits, at most once per interval: a database that is down fails thousands of them.</summary>
internal sealed partial class CommitFaults(ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private long? _loggedAt;
    private int _suppressed;

    /// <param name="records">The number of affected records.</param>
    /// <param name="fault">The exception of the database.</param>
    internal void Report(int records, Exception fault)
    {
        int suppressed;
        lock (_gate)
        {
            if (fault is not UnreachableException && _loggedAt is { } loggedAt && time.GetElapsedTime(loggedAt) < Interval)
            {
                _suppressed += records;
                return;
            }

            _loggedAt = time.GetTimestamp();
            (suppressed, _suppressed) = (_suppressed, 0);
        }

        LogFailed(logger, fault, records, fault.GetBaseException().Message, suppressed);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The database did not confirm the writes of {Records} records. Their callers may retry. {Suppressed} similar failures were not logged. {Fault}")]
    private static partial void LogFailed(ILogger logger, Exception exception, int records, string fault, int suppressed);
}
