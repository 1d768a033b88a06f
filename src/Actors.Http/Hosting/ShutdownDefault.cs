using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Gives a host that Actors runs more time to stop than .NET does, unless the application chooses the time itself.</summary>
internal static class ShutdownDefault
{
    private const string Setting = "shutdownTimeoutSeconds";

    internal static void AddTo(WebApplicationBuilder builder)
    {
        // The grace periods in deploy/ fit this time.
        var ours = new ConfigureOptions<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(120));

        // It comes first, so that the host's setting and the application's code replace it.
        builder.Services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<HostOptions>>(ours));

        // The host ignores any other form without a word.
        var given = builder.Configuration[Setting];
        if (string.IsNullOrEmpty(given) || int.TryParse(given, NumberStyles.None, CultureInfo.InvariantCulture, out _)) return;
        StartGate.AddFault(builder.Services, $"{Setting} is '{given}', which has no effect. Use a whole number of seconds, such as 600.");
    }
}
