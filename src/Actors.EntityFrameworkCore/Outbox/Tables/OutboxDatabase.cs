using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>The database of one type of context, which the relay reaches each time through a new context.</summary>
/// <param name="scopes">The application's services.</param>
/// <param name="type">The type of the context.</param>
/// <param name="createContext">Returns a context from the application's factory; null if it has none.</param>
internal sealed class OutboxDatabase(IServiceScopeFactory scopes, Type type, Func<IServiceProvider, DbContext?> createContext) : IDisposable
{
    /// <summary>The application needs the rest of its pool.</summary>
    private const int ConnectionsMax = 4;

    private readonly SemaphoreSlim _connections = new(ConnectionsMax);
    private DatabaseFacts? _facts;

    internal DatabaseReach Reach => Facts.Reach;

    /// <inheritdoc cref="DatabaseFacts.IsShared"/>
    internal bool IsShared => Facts.IsShared;

    private DatabaseFacts Facts => _facts ??= Inspect();

    public void Dispose() => _connections.Dispose();

    /// <summary>Checks what needs no connection.</summary>
    internal void RequireUsable() => _ = Facts;

    /// <summary>Whether this is the database with an identity. False until the start of its application has inspected it.</summary>
    internal bool Is(object identity) => identity.Equals(_facts?.Identity);

    /// <summary>For commands that bypass EF Core.</summary>
    internal Task<T> UseOpenAsync<T>(Func<DbContext, Task<T>> use, CancellationToken cancellationToken) => UseAsync(
        async context =>
        {
            await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                return await use(context).ConfigureAwait(false);
            }
            finally
            {
                // A pooled context would keep its connection open for the application's next request.
                await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            }
        },
        cancellationToken);

    internal async Task<T> UseAsync<T>(Func<DbContext, Task<T>> use, CancellationToken cancellationToken)
    {
        await _connections.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            using var untraced = OutboxInstruments.HideQueries();
            await using var scope = scopes.CreateAsyncScope();
            var registered = FindContext(scope.ServiceProvider);
            await using var created = registered is null ? CreateContext(scope.ServiceProvider) : null;
            var context = registered ?? created!;
            using var unpooled = UnpooledSqlite.Begin(context);
            return await use(context).ConfigureAwait(false);
        }
        finally
        {
            _connections.Release();
        }
    }

    private DatabaseFacts Inspect()
    {
        try
        {
            return Use(one => Use(other => DatabaseFacts.Of(one, other)));
        }
        catch (Exception exception) when (exception is not ActorsSetupException)
        {
            throw new ActorsSetupException(
                $"The outbox has to create a {type.Name} outside of any request, but that has failed: {exception.Message} If the context "
                + $"needs a tenant, call AddActorsOutbox<{type.Name}>(outbox => outbox.UseTenants<YourTenants>()).",
                exception);
        }
    }

    private T Use<T>(Func<DbContext, T> use)
    {
        using var scope = scopes.CreateScope();
        var registered = FindContext(scope.ServiceProvider);
        using var created = registered is null ? CreateContext(scope.ServiceProvider) : null;
        return use(registered ?? created!);
    }

    private DbContext? FindContext(IServiceProvider scope) => (DbContext?)scope.GetService(type);

    /// <summary>Some applications register only a factory, whose contexts the scope does not dispose.</summary>
    private DbContext CreateContext(IServiceProvider scope) => createContext(scope) ?? throw new ActorsSetupException(
        $"The outbox needs a {type.Name} from the application's services. Call services.AddDbContext<{type.Name}>().");
}
