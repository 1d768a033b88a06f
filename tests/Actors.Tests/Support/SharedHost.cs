using Actors.Testing;

namespace Actors.Tests.Support;

/// <summary>A class fixture: one host for all tests of a class. They run one after the other, and each uses keys of its own.</summary>
public abstract class SharedHost : IAsyncLifetime
{
    private ActorsTestHost? _host;

    internal ActorsTestHost Host => _host!;

    public async ValueTask InitializeAsync() => _host = await StartAsync();

    public virtual async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected abstract Task<ActorsTestHost> StartAsync();
}
