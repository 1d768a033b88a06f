using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Sagas;

/// <summary>Keeps the warnings of a node.</summary>
internal sealed class WarningLog : ILoggerProvider, ILogger
{
    private readonly ConcurrentQueue<string> _warnings = [];

    internal void AddTo(ISiloBuilder silo) => silo.Services.AddLogging(logging => logging
        .AddProvider(this)
        .AddFilter<WarningLog>(level => level >= LogLevel.Warning));

    internal List<string> With(string text) => [.. _warnings.Where(warning => warning.Contains(text, StringComparison.Ordinal))];

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
        => null;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> format)
        => _warnings.Enqueue(format(state, exception));

    public void Dispose()
    {
    }
}
