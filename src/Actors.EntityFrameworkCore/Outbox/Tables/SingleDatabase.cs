using System.Data.Common;
using Actors.Hosting;

namespace Actors.EntityFrameworkCore;

/// <summary>The database of a context that has no tenants.</summary>
internal sealed class SingleDatabase(DbContextSource source) : OutboxDatabase
{
    private DatabaseFacts? _facts;

    internal override string Name => $"The database of {source.Type.Name}";

    internal override DatabaseFacts Facts => _facts ??= Inspect();

    /// <summary>Checks what needs no connection.</summary>
    internal void RequireUsable() => _ = Facts;

    /// <summary>Whether this is the database with an identity. False until the start of its application has inspected it.</summary>
    internal bool Is(object identity) => identity.Equals(_facts?.Identity);

    protected override Task<T> WithContextAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken)
        => source.UseAsync(DbContextSource.NoTenant, context => query(context, cancellationToken), cancellationToken);

    private DatabaseFacts Inspect()
    {
        try
        {
            return source.Use(one => source.Use(other => DatabaseFacts.Of(one, other)));
        }
        catch (Exception exception) when (exception is not ActorsSetupException)
        {
            var name = source.Type.Name;
            throw new ActorsSetupException(
                $"The outbox has to create a {name} outside of any request, but that has failed: {exception.Message} If the context "
                + $"needs a tenant, call AddActorsOutbox<{name}>(outbox => outbox.UseTenants<YourTenants>()).",
                exception)
            { IsTransient = exception is DbException };
        }
    }
}
