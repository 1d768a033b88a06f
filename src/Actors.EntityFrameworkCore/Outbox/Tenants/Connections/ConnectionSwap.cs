using System.Data;
using System.Data.Common;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Gives a context a connection that belongs to no pool. Its disposal restores the context, which may serve a request next.
/// </summary>
internal sealed class ConnectionSwap(DbContext context) : IDisposable
{
    private readonly bool _hasInterceptors = ShardKey.HasConnectionInterceptor(context);
    private DbConnection? _replacement;
    private string? _settings;

    private IRelationalConnection Connection => context.GetService<IRelationalConnection>();

    private IRelationalConnectionDiagnosticsLogger Interceptors => context.GetService<IRelationalConnectionDiagnosticsLogger>();

    public void Dispose()
    {
        if (_replacement is null) return;

        context.Database.SetDbConnection(_replacement, contextOwnsConnection: true);

        // A connection hides its password once it has been open, but the context does not.
        if (_settings == _replacement.ConnectionString) context.Database.SetConnectionString(_settings);
    }

    /// <summary>Returns a closed copy of the context's connection, as the application's interceptors would open it.</summary>
    /// <exception cref="NotSupportedException">A copy would lack what the application does to its sessions.</exception>
    internal async Task<DbConnection> CopyAsync(CancellationToken cancellationToken)
    {
        var isOpen = context.Database.GetDbConnection().State != ConnectionState.Closed;
        if (isOpen) throw new NotSupportedException("The application has opened the connection itself.");
        if (!_hasInterceptors) return CopyUnpooled(context.Database.GetDbConnection(), context.Database.GetConnectionString());

        var opening = await Interceptors.ConnectionOpeningAsync(Connection, TimeProvider.System.GetUtcNow(), cancellationToken)
            .ConfigureAwait(false);
        var chosen = context.Database.GetDbConnection();
        if (!opening.IsSuppressed) return CopyUnpooled(chosen, chosen.ConnectionString);

        await chosen.CloseAsync().ConfigureAwait(false);
        throw new NotSupportedException("An interceptor opens the connection itself.");
    }

    /// <summary>Opens a copy, and lets the application's interceptors prepare its session.</summary>
    internal async Task OpenAsync(DbConnection copy, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetUtcNow();
        await copy.OpenAsync(cancellationToken).ConfigureAwait(false);
        Use(copy);
        if (!_hasInterceptors) return;

        var duration = TimeProvider.System.GetUtcNow() - began;
        await Interceptors.ConnectionOpenedAsync(Connection, began, duration, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>EF Core neither opens nor closes a connection that it gets open.</summary>
    internal void Use(DbConnection open)
    {
        // The context disposes its own connection here, so it gets a clone back.
        _settings = context.Database.GetConnectionString();
        var clone = Clone(context.Database.GetDbConnection());
        context.Database.SetDbConnection(open);
        _replacement = clone;
    }

    private static DbConnection CopyUnpooled(DbConnection connection, string? connectionString)
    {
        if (HasInitializer(connection)) throw new NotSupportedException("The data source has an initializer for its connections.");

        var settings = new DbConnectionStringBuilder { ConnectionString = connectionString };
        settings["Pooling"] = false;

        // Npgsql's multiplexing needs a pool.
        settings.Remove("Multiplexing");
        var unpooled = settings.ConnectionString!;

        // Npgsql and MySqlConnector have this method. It keeps a password that only a data source knows.
        var cloneWith = connection.GetType().GetMethod("CloneWith", [typeof(string)]);
        if (cloneWith is not null) return cloneWith.CreateDelegate<Func<string, DbConnection>>(connection)(unpooled);

        var copy = Clone(connection);
        copy.ConnectionString = unpooled;
        return copy;
    }

    /// <summary>An initializer can set a role or a schema, and no copy runs it. Npgsql has no public way to tell.</summary>
    private static bool HasInitializer(DbConnection connection)
    {
        const BindingFlags hidden = BindingFlags.Instance | BindingFlags.NonPublic;
        var source = connection.GetType().GetField("_dataSource", hidden)?.GetValue(connection);
        return source?.GetType().GetProperty("ConnectionInitializerAsync", hidden)?.GetValue(source) is not null;
    }

    /// <summary>A clone keeps what is not in the connection string, such as a data source or an access token.</summary>
    private static DbConnection Clone(DbConnection connection)
    {
        if (connection is ICloneable cloneable) return (DbConnection)cloneable.Clone();

        var created = DbProviderFactories.GetFactory(connection)?.CreateConnection()
            ?? throw new NotSupportedException($"A {connection.GetType().Name} cannot be copied.");
        created.ConnectionString = connection.ConnectionString;
        return created;
    }
}
