using Actors.Hosting;

namespace Actors.Compatibility;

#pragma warning disable CS0618 // It keeps the obsolete interface working.

/// <summary>Calls the handlers that are registered under the interface of 0.1.0.</summary>
internal sealed class LegacyStoppingHandlers(IEnumerable<IBeforeSiloStops> handlers) : ISiloStoppingHandler
{
    public Task StopAsync(CancellationToken cancellationToken)
        => Task.WhenAll(handlers.Select(handler => handler.StopAsync(cancellationToken)));
}
