using Microsoft.Extensions.DependencyInjection;

namespace Actors;

/// <summary>Calls the application's code within its filters. Only the code decides whether the call has succeeded.</summary>
internal static class FilteredCalls
{
    private const string NoFilter = "This work has a tenant in its context, but this process has no filter, so its services would lack the "
        + "tenant. It waits until you register an IActorsFilter with AddActorsFilter. "
        + "If your code reads ActorsContext.Current itself, register one that only calls 'proceed'.";

    private static readonly AsyncLocal<IServiceProvider?> Services = new();

    /// <summary>The services of the call that is running; null outside of one.</summary>
    internal static IServiceProvider? CurrentServices => Services.Value;

    /// <summary>Returns why the services of this process cannot serve a call with the current context, or null.</summary>
    internal static string? ExplainMissingFilter(IServiceProvider services)
        => ActorsContext.Current.MentionsTenant && !services.GetServices<IActorsFilter>().Any() ? NoFilter : null;

    /// <summary>Makes the call's context current, and runs the filters around the code. Throws its exception without wrappers.</summary>
    /// <param name="services">The services of this call.</param>
    /// <param name="call">The call.</param>
    /// <param name="code">Resolves the application's service, and calls it.</param>
    /// <exception cref="InvalidOperationException">A filter has not proceeded exactly once.</exception>
    internal static async Task RunAsync(IServiceProvider services, ActorsCall call, Func<Task> code)
    {
        call.Context.Enter();
        Services.Value = services;
        var filters = services.GetServices<IActorsFilter>();
        var outermost = filters.Reverse().Aggregate(code, (inner, filter) => () => RunAsync(filter, call, inner));
        await WrappedExceptions.RunAsync(outermost).ConfigureAwait(false);
    }

    private static async Task RunAsync(IActorsFilter filter, ActorsCall call, Func<Task> inner)
    {
        var calls = 0;
        Task? running = null;
        try
        {
            await filter.InvokeAsync(call, Proceed).ConfigureAwait(false);
        }
        finally
        {
            // A filter that does not await the code must not end its scope, or let the next attempt overlap it.
            if (running is not null) await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // A filter that skips the code, or catches its exception, would have the work count as done.
        await (running ?? throw Mistake(filter, "has returned without calling 'proceed'. To reject a call, throw")).ConfigureAwait(false);

        Task Proceed()
        {
            if (Interlocked.Increment(ref calls) > 1) throw Mistake(filter, "has called 'proceed' twice. Actors repeats a failed call");
            return running = WrappedExceptions.RunAsync(inner);
        }
    }

    private static InvalidOperationException Mistake(IActorsFilter filter, string what)
        => new($"The filter {filter.GetType().Name} {what}.");
}
