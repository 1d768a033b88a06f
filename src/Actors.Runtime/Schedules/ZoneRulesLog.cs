using Microsoft.Extensions.Logging;

namespace Actors.Schedules;

/// <summary>Logs which rules of time zones a silo uses, once it has a schedule that depends on them.</summary>
internal sealed partial class ZoneRulesLog(ILogger<ZoneRulesLog> logger)
{
    private int _isLogged;

    internal void Report(Schedule? schedule)
    {
        if (schedule?.TimeZone is null || Interlocked.Exchange(ref _isLogged, 1) == 1) return;
        LogRules(ZoneRules.OfProcess.Description);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Rules}")]
    private partial void LogRules(string rules);
}
