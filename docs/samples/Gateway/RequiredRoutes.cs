using Yarp.ReverseProxy;

namespace Gateway;

/// <summary>Fails the start without routes. The document reaches YARP as a change, and YARP only logs an invalid change.</summary>
internal sealed class RequiredRoutes(IProxyStateLookup proxy) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (proxy.GetRoutes().Any()) return Task.CompletedTask;
        throw new InvalidOperationException("The document 'routes' has no Routes, or YARP has refused them. Correct the document.");
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
