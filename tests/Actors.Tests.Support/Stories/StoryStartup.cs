using Actors.Tests.Support.Stories;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

[assembly: HostingStartup(typeof(StoryStartup))]

namespace Actors.Tests.Support.Stories;

/// <summary>
/// Gives a node what the stories in tests/releases need and the shop lacks. Recorded stores have these types, so keep their names.
/// </summary>
internal sealed class StoryStartup : IHostingStartup
{
    /// <summary>Makes the program in silo/ load this class.</summary>
    internal static void LoadInto(NodeProcess silo)
    {
        var assembly = typeof(StoryStartup).Assembly;
        silo.Set("DOTNET_STARTUP_HOOKS", assembly.Location);
        silo.Set("ASPNETCORE_HOSTINGSTARTUPASSEMBLIES", assembly.GetName().Name!);
    }

    internal static void AddTo(IServiceCollection services)
    {
        new ActorsBuilder(services).AddEntity<Sender>().AddSaga<ChargeWithOwnKey>();
        services.AddSingleton<IStartupFilter, FakeProvider>();
    }

    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices(AddTo);
}
