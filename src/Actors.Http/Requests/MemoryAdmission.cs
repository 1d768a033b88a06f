using System.Reflection;
using Actors.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Actors.Requests;

/// <summary>Refuses requests while the process is short of memory, except those of essential endpoints.</summary>
internal static class MemoryAdmission
{
    private const long ReadBuffersInHeap = 4096;
    private const long ReadBufferMin = 64 * 1024;
    private const long ReadBufferMax = 1024 * 1024;

    /// <summary>Endpoint metadata: the endpoint keeps leases alive or lets operators find and stop the cause.</summary>
    internal static object Essential { get; } = new EssentialMark();

    internal static void AddTo(IServiceCollection services)
    {
        MemoryGuard.AddTo(services);
        services.TryAddSingleton<PageLoadGate>();
        services.TryAddSingleton<BatchMemory>();

        // Kestrel reads up to 1 MB ahead on each connection, also of requests that will be refused. First, so that the host's setting wins.
        var readBuffer = Math.Clamp(ManagedHeap.LimitOfProcess / ReadBuffersInHeap, ReadBufferMin, ReadBufferMax);
        var sockets = new ConfigureOptions<SocketTransportOptions>(options => options.MaxReadBufferSize = readBuffer);
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<SocketTransportOptions>>(sockets));
    }

    /// <summary>A list can be large, so it is never essential.</summary>
    internal static void ExcludeLists(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<MethodInfo>().Any(IsList)) endpoint.Metadata.Remove(Essential);
    }

    /// <summary>Waits briefly if memory is being freed. Returns whether the request may go on.</summary>
    internal static ValueTask<bool> AdmitAsync(HttpContext context, MemoryGuard memory)
        => IsEssential(context) ? new(true) : memory.WaitForRoomAsync();

    /// <summary>
    /// An endpoint filter. Many small requests can ask for large replies, which stay in memory until their callers have read them. A read
    /// has no effect, so it can still be refused when its reply is ready.
    /// </summary>
    internal static EndpointFilterDelegate AdmitReplies(EndpointFilterFactoryContext endpoint, EndpointFilterDelegate next)
    {
        var memory = endpoint.ApplicationServices.GetRequiredService<MemoryGuard>();
        var pages = endpoint.ApplicationServices.GetRequiredService<PageLoadGate>();
        if (IsList(endpoint.MethodInfo)) return ListAsync;
        return invocation => HttpMethods.IsGet(invocation.HttpContext.Request.Method) ? ReadAsync(invocation) : next(invocation);

        async ValueTask<object?> ListAsync(EndpointFilterInvocationContext invocation)
        {
            object? reply = null;
            var isLoaded = await pages.TryLoadAsync(
                async _ => reply = await ReadAsync(invocation).ConfigureAwait(false),
                invocation.HttpContext.RequestAborted).ConfigureAwait(false);
            return isLoaded ? reply : throw new RefusedException(Refuse());
        }

        async ValueTask<object?> ReadAsync(EndpointFilterInvocationContext invocation)
        {
            var context = invocation.HttpContext;
            var reply = await next(invocation).ConfigureAwait(false);
            if (context.Response.HasStarted || IsEssential(context) || !memory.IsCritical) return reply;
            context.Response.Headers.ETag = default;
            throw new RefusedException(Refuse());
        }
    }

    internal static Refusal Refuse()
    {
        MemoryGuard.CountRefusal();
        return new Refusal(ActorsErrorCode.Overloaded, MemoryGuard.NoRoom).With("retryAfterSeconds", "1");
    }

    internal static bool IsEssential(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<EssentialMark>() is not null;

    private static bool IsList(MethodInfo handler) => handler.GetParameters().Any(parameter => parameter.ParameterType == typeof(Page));

    private sealed class EssentialMark;
}
