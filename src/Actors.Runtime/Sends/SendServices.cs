using Actors.Commands;
using Actors.Entities;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.Sends;

internal static class SendServices
{
    /// <summary>Lets the handlers of entities send commands and signals, start sagas, and enqueue jobs.</summary>
    internal static void AddSends(this IServiceCollection services)
    {
        services.TryAddSingleton<ISendTargets, SendTargets>();
        services.TryAddSingleton<ILocalTargets, LocalTargets>();
    }
}
