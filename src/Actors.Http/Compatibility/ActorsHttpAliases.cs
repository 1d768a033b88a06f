using System.ComponentModel;
using OpenTelemetry.Resources;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ActorsHttpAliases
{
    [Obsolete("Use AddActorsHttp() and AddActorsTelemetry(). Neither form maps /metrics."), EditorBrowsable(EditorBrowsableState.Never)]
    public static WebApplicationBuilder AddActorsHttp(this WebApplicationBuilder builder, string service)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddActorsHttp().ConfigureServer();
        builder.AddActorsTelemetry().ConfigureResource(resource => resource.AddService(service));
        return builder;
    }
}
