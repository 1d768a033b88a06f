using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization;

namespace Actors.Calls;

/// <summary>Repeats the calls of methods with <see cref="RepeatableAttribute"/>, and carries their id to the grain.</summary>
/// <param name="services">Orleans creates its filters before its grain factory, so they cannot ask for anything that needs it.</param>
internal sealed class RepeatFilter(IServiceProvider services) : IOutgoingGrainCallFilter, IIncomingGrainCallFilter
{
    private const string IdKey = "Actors.RepeatableCall";

    private GrainCalls Calls => field ??= services.GetRequiredService<GrainCalls>();

    private DeepCopier Copier => field ??= services.GetRequiredService<DeepCopier>();

    private IGrainReferenceRuntime Runtime => field ??= services.GetRequiredService<IGrainReferenceRuntime>();

    private MessagingOptions Messaging => field ??= services.GetService<ILocalSiloDetails>() is null
        ? services.GetRequiredService<IOptions<ClientMessagingOptions>>().Value
        : services.GetRequiredService<IOptions<SiloMessagingOptions>>().Value;

    internal static void AddTo(IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, RepeatFilter>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, RepeatFilter>());
        StartGate.AddCheck<RepeatableMethods>(services);
    }

    public Task Invoke(IOutgoingGrainCallContext context)
        => RepeatableMethods.Contains(context.Request) && !RepeatedCall.IsRepeat(context.Request) ? RepeatAsync(context) : context.Invoke();

    public Task Invoke(IIncomingGrainCallContext context)
        => RepeatableMethods.Contains(context.Request) ? ServeAsync(context) : context.Invoke();

    private static async Task ServeAsync(IIncomingGrainCallContext context)
    {
        // A caller without Actors sends no id, and does not repeat.
        RepeatableCall.Enter(RequestContext.Get(IdKey) as string ?? RequestIds.New());

        // The calls that the grain makes are other calls.
        RequestContext.Remove(IdKey);
        await context.Invoke().ConfigureAwait(true);
    }

    private async Task RepeatAsync(IOutgoingGrainCallContext context)
    {
        RequestContext.Set(IdKey, RequestIds.New());
        var responseTimeout = context.Request.GetDefaultResponseTimeout() ?? Messaging.ResponseTimeout;
        var cancellationToken = context.Request.GetCancellationToken();
        var call = new RepeatedCall(context, Copier, Runtime);
        context.Response = await Calls.InvokeMethodAsync(_ => call.AttemptAsync(), responseTimeout, cancellationToken).ConfigureAwait(true);
    }
}
