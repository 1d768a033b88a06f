using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>Two deployments, each with a store of its own.</summary>
public sealed class TwoStores : IAsyncLifetime
{
    private readonly TempFolder _folder = new();

    internal ActorsTestHost First { get; private set; } = null!;

    internal ActorsTestHost Second { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        First = await StartAsync(_folder.Combine("first"));
        Second = await StartAsync(_folder.Combine("second"));
    }

    public async ValueTask DisposeAsync()
    {
        await First.DisposeAsync();
        await Second.DisposeAsync();
        _folder.Dispose();
    }

    internal static Task<ActorsTestHost> StartAsync(string folder, string environment = "Production") => ActorsTestHost.StartAsync(actors =>
    {
        actors.UseSqlite(Path.Combine(Directory.CreateDirectory(folder).FullName, "actors.db")).AddEntity<Journal>();
        var hosting = actors.Services.Last(service => service.ServiceType == typeof(IHostEnvironment)).ImplementationInstance;
        ((IHostEnvironment)hosting!).EnvironmentName = environment;
    });
}
