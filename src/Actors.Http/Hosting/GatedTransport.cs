using System.Net;
using Actors.Requests;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Kestrel's sockets, accepted through the <see cref="ConnectionGate"/>.</summary>
internal sealed class GatedTransport(IOptions<SocketTransportOptions> options, ILoggerFactory loggers, ConnectionGate gate)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    // A burst of connections waits here for its turns.
    private const int Backlog = 4096;

    private readonly SocketTransportFactory _sockets = new(options, loggers);

    public bool CanBind(EndPoint endpoint) => _sockets.CanBind(endpoint);

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        => new GatedListener(await _sockets.BindAsync(endpoint, cancellationToken).ConfigureAwait(false), gate);

    internal static void AddTo(IServiceCollection services)
    {
        services.AddSingleton(CreateGate);
        services.AddSingleton<IStartupFilter>(provider => KeepThrough(provider.GetRequiredService<ConnectionGate>()));
        StartGate.AddTo(services);
        services.Configure<SocketTransportOptions>(sockets => sockets.Backlog = Math.Max(sockets.Backlog, Backlog));

        // In place, because Kestrel prefers later transports, and LoopbackOnly must be asked first.
        for (var index = 0; index < services.Count; index++)
        {
            if (services[index].ImplementationType != typeof(SocketTransportFactory)) continue;
            services[index] = ServiceDescriptor.Singleton<IConnectionListenerFactory, GatedTransport>();
        }
    }

    private static KeptConnections KeepThrough(ConnectionGate gate) => new(gate.KeptMax, gate);

    private static ConnectionGate CreateGate(IServiceProvider services)
    {
        // The server is created before the host validates its settings. Otherwise only the errors of this section would be reported.
        services.GetRequiredService<StartGate>().Check();
        var max = ConnectionGate.MaxOf(services.GetRequiredService<IOptions<ActorsHttpOptions>>().Value, OpenFiles.ReadMax());
        return new ConnectionGate(max, services.GetRequiredService<ILogger<ConnectionGate>>());
    }
}
