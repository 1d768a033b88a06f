using System.Runtime.CompilerServices;
using Actors.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Requests;

/// <summary>An application with only <c>AddActorsClient</c> has no <see cref="RequestGate"/>, but its streams need a limit too.</summary>
internal static class ClientRequestGates
{
    private static readonly ConditionalWeakTable<IHostApplicationLifetime, RequestGate> OfHosts = [];

    /// <summary>Returns the gate of the API, or else one for the streams of this host.</summary>
    internal static RequestGate Of(IServiceProvider services) => services.GetService<RequestGate>()
        ?? OfHosts.GetValue(services.GetRequiredService<IHostApplicationLifetime>(), _ => Create(services));

    private static RequestGate Create(IServiceProvider services)
    {
        var options = new ActorsHttpOptions();
        options.WaitsMax = services.GetRequiredService<IConfiguration>().GetValue("Actors:Http:WaitsMax", options.WaitsMax);
        var check = ActorsHttpOptionsValidator.CheckWaits(new SettingsCheck("Actors:Http"), options).Result();
        if (check.Failed) throw new ActorsSetupException(check.FailureMessage);
        return new RequestGate(Options.Create(options));
    }
}
