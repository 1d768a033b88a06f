using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Model;

/// <summary>Reports the invariants that a node finds broken. It survives them, so nothing else would show them.</summary>
internal sealed class BreachLog(Action<Exception> report) : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
        => null;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> format)
    {
        if (exception?.GetBaseException() is UnreachableException breach) report(breach);
    }

    public void Dispose()
    {
    }
}
