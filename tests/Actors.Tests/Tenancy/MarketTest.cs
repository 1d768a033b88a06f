using Actors.Testing;

namespace Actors.Tests.Tenancy;

/// <summary>The base of tests that have a node with the <see cref="Market"/>.</summary>
public abstract class MarketTest : IAsyncLifetime
{
    internal Market Market { get; } = new();

    internal ActorsTestHost Host { get; private set; } = null!;

    internal MarketCalls Calls => new(Market, Host);

    internal ActorsClient Client => Host.Client;

    public virtual async ValueTask InitializeAsync() => Host = await ActorsTestHost.StartAsync(Configure);

    public virtual async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        Market.CleanUp();
        GC.SuppressFinalize(this);
    }

    /// <summary>Null is an operator, and "" a visitor whose tenant is not resolved.</summary>
    internal static IDisposable Enter(string? tenant) => tenant switch
    {
        null => ActorsContext.Leave(),
        "" => ActorsContext.SetTenant(null),
        _ => ActorsContext.SetTenant(tenant),
    };

    internal static async Task As(string? tenant, Func<Task> call)
    {
        using (Enter(tenant)) await call();
    }

    internal static async Task<T> As<T>(string? tenant, Func<Task<T>> call)
    {
        using (Enter(tenant)) return await call();
    }

    /// <summary>Checks that a call is refused, and that the refusal does not name the owner, which is "acme".</summary>
    internal static async Task RefusesAsync(string? tenant, Func<Task> call)
    {
        var refused = await Assert.ThrowsAnyAsync<ActorsException>(() => As(tenant, call));
        Assert.Equal(ActorsErrorCode.OtherTenant, refused.Code);
        Assert.DoesNotContain("acme", refused.Refusal.Detail);
        Assert.Empty(refused.Refusal.Facts);
    }

    internal virtual void Configure(ActorsBuilder actors) => Market.AddTo(actors);

    internal Task DropAsync(string? tenant, string purse, string token)
        => As(tenant, () => Calls.DropAsync(CommandDoor.Client, purse, token));

    internal Task<string[]> TokensAsync(string? tenant, string purse) => As(tenant, () => Calls.ReadAsync(ReadDoor.Client, purse));
}
