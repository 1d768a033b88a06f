using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Streams;

/// <summary>Adds the records of published streams to a silo.</summary>
internal static class StreamServices
{
    internal static void AddStreams(this IServiceCollection services) => services.AddSingleton<IStreamSilos, StreamSilos>();

    private sealed class StreamSilos(ClusterRelease release) : IStreamSilos
    {
        public bool SupportEnvelopes => release.Supports(ClusterFeature.StreamEnvelopes);
    }
}
