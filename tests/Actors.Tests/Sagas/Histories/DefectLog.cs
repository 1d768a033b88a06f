using Actors.Sagas;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Collects the driver's unexpected errors and violated invariants. The runtime recovers, so no row shows them.</summary>
internal sealed class DefectLog : ILogger<SagaGrain>
{
    internal List<string> Found { get; } = [];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var isDefect = eventId.Name == "LogBroken" || exception?.Message.Contains("a defect in Actors", StringComparison.Ordinal) is true;
        if (isDefect) Found.Add($"{exception?.GetType().Name}: {exception?.Message}".ReplaceLineEndings(" "));
    }
}
