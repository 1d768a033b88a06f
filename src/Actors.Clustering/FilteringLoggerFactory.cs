using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Clustering;

/// <summary>
/// Applies <see cref="OrleansLogLevels"/> where a library has replaced Microsoft's logger factory, which is what reads the rules. The
/// loggers of all other categories are the library's own.
/// </summary>
internal sealed class FilteringLoggerFactory(
    ILoggerFactory inner, OrleansLogLevels.Categories categories, IOptionsMonitor<LoggerFilterOptions> options) : ILoggerFactory
{
    private static readonly LogLevel[] Levels = [LogLevel.Trace, LogLevel.Debug, LogLevel.Information, LogLevel.Warning];

    /// <summary>Wraps the factory that is registered now, unless it is Microsoft's or is wrapped already.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (!services.Any(service => service.ServiceType == typeof(OrleansLogLevels.Categories))) return;
        var present = services.LastOrDefault(service => service.ServiceType == typeof(ILoggerFactory) && !service.IsKeyedService);
        if (present is null or Wrapping || present.ImplementationType == typeof(LoggerFactory)) return;

        // As a service, the inner factory is created and disposed as it was before.
        var key = Guid.NewGuid().ToString();
        services.Add(present switch
        {
            { ImplementationInstance: { } instance } => new ServiceDescriptor(typeof(ILoggerFactory), key, instance),
            { ImplementationFactory: { } create } => new(typeof(ILoggerFactory), key, (provider, _) => create(provider), present.Lifetime),
            _ => new ServiceDescriptor(typeof(ILoggerFactory), key, present.ImplementationType!, present.Lifetime),
        });
        services[services.IndexOf(present)] = new Wrapping(key, present.Lifetime);
    }

    public ILogger CreateLogger(string categoryName)
    {
        var logger = inner.CreateLogger(categoryName);
        if (!categories.Names.Any(name => Covers(name, categoryName))) return logger;
        return new FilteringLogger(logger, inner.CreateLogger(typeof(FilteringLoggerFactory).FullName!), categoryName, options);
    }

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
        // The container disposes the inner factory.
    }

    private static bool Covers(string name, string category) => category.StartsWith(name, StringComparison.OrdinalIgnoreCase)
        && (category.Length == name.Length || category[name.Length] == '.');

    private sealed class Wrapping(string key, ServiceLifetime lifetime) : ServiceDescriptor(
        typeof(ILoggerFactory),
        provider => ActivatorUtilities.CreateInstance<FilteringLoggerFactory>(
            provider, provider.GetRequiredKeyedService<ILoggerFactory>(key)),
        lifetime);

    /// <param name="logger">The library's logger of the category.</param>
    /// <param name="ordinary">Its logger of a category that nobody configures.</param>
    /// <param name="category">The category.</param>
    /// <param name="options">Our rules, and those of the application.</param>
    private sealed class FilteringLogger(ILogger logger, ILogger ordinary, string category, IOptionsMonitor<LoggerFilterOptions> options)
        : ILogger
    {
        private volatile Selection? _selection;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull
            => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel) && (IsAllowedByRule(logLevel) || IsAskedFor());

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) logger.Log(logLevel, eventId, state, exception, formatter);
        }

        /// <summary>Whether the library's own settings let this category log more than others.</summary>
        private bool IsAskedFor()
        {
            foreach (var level in Levels)
            {
                if (logger.IsEnabled(level)) return !ordinary.IsEnabled(level);
            }

            return false;
        }

        private bool IsAllowedByRule(LogLevel level)
        {
            var current = options.CurrentValue;
            var selection = _selection;
            if (selection?.Options != current) _selection = selection = new Selection(current, Select(current));
            if (selection.Rule is not { } rule) return true;
            if (level < rule.LogLevel) return false;
            return rule.Filter?.Invoke(null, category, level) ?? true;
        }

        // As Microsoft's factory selects: the longest category, and of those the last.
        private LoggerFilterRule? Select(LoggerFilterOptions current) => current.Rules
            .Where(rule => rule is { ProviderName: null, CategoryName: { } name } && Covers(name, category))
            .OrderBy(rule => rule.CategoryName!.Length)
            .LastOrDefault();

        private sealed record Selection(LoggerFilterOptions Options, LoggerFilterRule? Rule);
    }
}
