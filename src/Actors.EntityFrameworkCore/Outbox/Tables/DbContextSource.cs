using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>Gives the outbox contexts from the application's services, each in a scope of its own.</summary>
/// <param name="scopes">The application's services.</param>
/// <param name="type">The type of the context.</param>
/// <param name="createContext">Returns a context from the application's factory; null if it has none.</param>
/// <param name="tenants">The application's <see cref="IOutboxTenants"/>, or null.</param>
internal sealed class DbContextSource(
    IServiceScopeFactory scopes, Type type, Func<IServiceProvider, DbContext?> createContext, Type? tenants)
{
    /// <summary>Stands for the context that the application has outside of any tenant.</summary>
    internal const string NoTenant = "";

    internal Type Type => type;

    internal bool HasTenants => tenants is not null;

    internal async Task<IReadOnlyList<string>> ListTenantsAsync(CancellationToken cancellationToken)
    {
        using var untraced = OutboxInstruments.HideQueries();
        await using var scope = scopes.CreateAsyncScope();
        return await TenantsOf(scope).ListAsync(cancellationToken).ConfigureAwait(false);
    }

    internal async Task<T> UseAsync<T>(string tenant, Func<DbContext, Task<T>> use, CancellationToken cancellationToken)
    {
        using var untraced = OutboxInstruments.HideQueries();
        await using var scope = scopes.CreateAsyncScope();
        if (tenant == NoTenant) return await UseAsync(scope.ServiceProvider, use).ConfigureAwait(false);

        Task<T>? work = null;
        await TenantsOf(scope).EnterAsync(tenant, () => work = UseAsync(scope.ServiceProvider, use), cancellationToken)
            .ConfigureAwait(false);
        if (work is null) throw new ActorsSetupException($"{tenants!.Name}.EnterAsync has not called proceed for the tenant '{tenant}'.");

        // The application may have caught its exception.
        return await work.ConfigureAwait(false);
    }

    internal T Use<T>(Func<DbContext, T> use)
    {
        using var scope = scopes.CreateScope();
        var registered = FindContext(scope.ServiceProvider);
        using var created = registered is null ? CreateContext(scope.ServiceProvider) : null;
        return use(registered ?? created!);
    }

    private async Task<T> UseAsync<T>(IServiceProvider scope, Func<DbContext, Task<T>> use)
    {
        var registered = FindContext(scope);
        await using var created = registered is null ? CreateContext(scope) : null;
        return await use(registered ?? created!).ConfigureAwait(false);
    }

    private IOutboxTenants TenantsOf(AsyncServiceScope scope) => (IOutboxTenants)scope.ServiceProvider.GetRequiredService(tenants!);

    private DbContext? FindContext(IServiceProvider scope) => (DbContext?)scope.GetService(type);

    /// <summary>Some applications register only a factory, whose contexts the scope does not dispose.</summary>
    private DbContext CreateContext(IServiceProvider scope) => createContext(scope) ?? throw new ActorsSetupException(
        $"The outbox needs a {type.Name} from the application's services. Call services.AddDbContext<{type.Name}>().");
}
