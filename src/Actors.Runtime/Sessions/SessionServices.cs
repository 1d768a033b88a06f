using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Sessions;

/// <summary>Adds sessions to a silo.</summary>
internal static class SessionServices
{
    internal const string OpenStatus = "open";
    internal const string Section = "Actors:Sessions";

    internal static void AddSessions(this IServiceCollection services)
    {
        services.AddSingleton<LocalSessions>();
        services.AddActorsOptions<SessionOptions, SessionOptionsValidator>(Section);
    }
}
