using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Telemetry;

/// <summary>The filters of <c>AddActivityPropagation</c>, which give each grain call a span. Orleans keeps their types internal.</summary>
internal static class OrleansSpans
{
    internal const string SourceName = "Microsoft.Orleans.Application";

    private static readonly Lazy<ActivityListener> Listener = new(Listen);

    [ThreadStatic]
    private static bool _isMuted;

    /// <summary>Creates Orleans' filter, or returns null if the application has added it itself.</summary>
    internal static TFilter? CreateUnlessAdded<TFilter>(IServiceCollection services, IServiceProvider provider)
        where TFilter : class
    {
        var scratch = new ScratchBuilder();
        scratch.AddActivityPropagation();
        var type = scratch.Services.Single(service => service.ServiceType == typeof(TFilter)).ImplementationType!;
        if (services.Any(service => service.ServiceType == typeof(TFilter) && service.ImplementationType == type)) return null;

        var propagator = provider.GetService<DistributedContextPropagator>() ?? DistributedContextPropagator.Current;
        return (TFilter)ActivatorUtilities.CreateInstance(provider, type, propagator);
    }

    /// <summary>Goes on with a call, and keeps the span that the application's filter starts for it from being recorded.</summary>
    internal static Task InvokeUnrecordedAsync(IGrainCallContext call)
    {
        _ = Listener.Value;
        _isMuted = true;
        try
        {
            return call.Invoke();
        }
        finally
        {
            _isMuted = false;
        }
    }

    private static ActivityListener Listen()
    {
        var listener = new ActivityListener { ShouldListenTo = static source => source.Name == SourceName, ActivityStarted = Mute };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private static void Mute(Activity span)
    {
        // The grain's method can go on in a stored trace on the same thread.
        if (!_isMuted || span.Parent is { Recorded: true }) return;

        _isMuted = false;
        span.IsAllDataRequested = false;
        span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
    }

    private sealed class ScratchBuilder : IClientBuilder
    {
        public IServiceCollection Services { get; } = new ServiceCollection();

        public IConfiguration Configuration { get; } = new ConfigurationBuilder().Build();
    }
}
