using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Telemetry;

/// <summary>Lets Orleans trace the grain calls that belong to a sampled trace, and no others.</summary>
/// <param name="outgoing">Orleans' filter; null if the application has added it, so that it runs after this one.</param>
/// <param name="incoming">The same for incoming calls.</param>
internal sealed class TraceFilter(IOutgoingGrainCallFilter? outgoing, IIncomingGrainCallFilter? incoming)
    : IOutgoingGrainCallFilter, IIncomingGrainCallFilter
{
    private const string ParentKey = "traceparent";

    /// <summary>Adds the filter once. Orleans allocates for each call if there is any, so only a process that traces gets it.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(TraceFilter))) return;

        services.AddSingleton(provider => new TraceFilter(
            OrleansSpans.CreateUnlessAdded<IOutgoingGrainCallFilter>(services, provider),
            OrleansSpans.CreateUnlessAdded<IIncomingGrainCallFilter>(services, provider)));

        // First, wherever the application adds Orleans' filters.
        services.Insert(0, ServiceDescriptor.Singleton<IOutgoingGrainCallFilter>(provider => provider.GetRequiredService<TraceFilter>()));
        services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter>(provider => provider.GetRequiredService<TraceFilter>()));
    }

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (Activity.Current is { Recorded: true }) return outgoing?.Invoke(context) ?? context.Invoke();

        // Orleans passes the context of a request on to all work that it has started, also after that has left the trace.
        RequestContext.Remove(ParentKey);
        return InvokeUntracedAsync(context, hasOwnFilter: outgoing is null);
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        var parent = RequestContext.Get(ParentKey) as string;
        var isSampled = ActivityContext.TryParse(parent, traceState: null, out var caller)
            && caller.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);
        if (isSampled) return incoming?.Invoke(context) ?? context.Invoke();

        return InvokeUntracedAsync(context, hasOwnFilter: incoming is null);
    }

    /// <summary>An application that has added Orleans' filter keeps the traces that its own grains start.</summary>
    private static Task InvokeUntracedAsync(IGrainCallContext call, bool hasOwnFilter)
        => hasOwnFilter && IsOfActors(call.Request.GetInterfaceType()) ? OrleansSpans.InvokeUnrecordedAsync(call) : call.Invoke();

    private static bool IsOfActors(Type grainInterface)
    {
        if (grainInterface.Assembly == typeof(Traces).Assembly) return true;
        return grainInterface.Assembly.FullName?.StartsWith("Actors.Runtime,", StringComparison.Ordinal) is true;
    }
}
