using Actors.Hosting;
using Actors.Storage;
using Actors.Testing.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Actors.Testing;

/// <summary>The host of an application under a factory, with the store and the clock that outlive its restart.</summary>
/// <remarks>
/// The factory and the application's <c>Run</c> both stop the host, and so does a restart. Hosted services get only the first stop.
/// </remarks>
internal sealed class FactoryNode(IHost host) : IHost, IAsyncDisposable
{
    private readonly Lock _lock = new();
    private Task? _stop;

    public IServiceProvider Services => host.Services;

    /// <summary>Makes the application's host a <see cref="FactoryNode"/>.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        var create = services.Last(service => service.ServiceType == typeof(IHost)).ImplementationFactory;
        if (create is not null) services.AddSingleton<IHost>(provider => new FactoryNode((IHost)create(provider)));
    }

    /// <summary>Gives a node its store and its clock, in place of those that it has.</summary>
    internal static void UseState(IServiceCollection services, TestStore store, TestClock clock)
    {
        services.RemoveAll<IRecordDatabase>();
        store.AddTo(services);
        services.AddSingleton(store);
        services.AddSingleton(_ => new TestTime { Clock = clock });
    }

    public Task StartAsync(CancellationToken cancellationToken = default) => host.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken = default)
    {
        lock (_lock) return _stop ??= Task.Run(() => host.StopAsync(cancellationToken), CancellationToken.None);
    }

    /// <summary>Ends the node so that it writes nothing more.</summary>
    internal async Task CrashAsync()
    {
        Services.GetService<OrleansLifetime>()?.Close();
        foreach (var database in Services.GetServices<IRecordDatabase>()) await database.DisposeAsync().ConfigureAwait(false);
        lock (_lock) _stop ??= Task.Run(KillAsync);
        await _stop.ConfigureAwait(false);
    }

    public void Dispose() => host.Dispose();

    public ValueTask DisposeAsync() => ((IAsyncDisposable)host).DisposeAsync();

    // A process that is killed runs no stop, so the failures of this one mean nothing.
    private async Task KillAsync()
        => await host.StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
