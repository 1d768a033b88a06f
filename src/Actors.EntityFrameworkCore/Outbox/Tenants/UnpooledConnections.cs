using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Reads an idle database through a connection that really closes. Each database has a pool of its own, so the queries of hundreds would
/// leave more connections open than a server allows.
/// </summary>
internal sealed class UnpooledConnections
{
    private Verdict _verdict;

    private enum Verdict
    {
        Unknown,
        Works,

        /// <summary>The connection string is not enough, as with a data source that has the password.</summary>
        NeedsContext,
    }

    /// <param name="context">Has the connection string.</param>
    /// <param name="use">Gets the open connection.</param>
    /// <param name="useContext">Does the same with the context's own connection.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal async Task<T> UseAsync<T>(
        DbContext context, Func<DbConnection, Task<T>> use, Func<Task<T>> useContext, CancellationToken cancellationToken)
    {
        await using var connection = _verdict == Verdict.NeedsContext ? null : Create(context);
        if (connection is null) return await useContext().ConfigureAwait(false);
        try
        {
            var settings = new DbConnectionStringBuilder { ConnectionString = context.Database.GetConnectionString() };
            settings["Pooling"] = false;
            connection.ConnectionString = settings.ConnectionString;
            await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (_verdict == Verdict.Unknown && !cancellationToken.IsCancellationRequested)
        {
            // If the database is at fault, this throws too.
            var result = await useContext().ConfigureAwait(false);
            _verdict = Verdict.NeedsContext;
            return result;
        }

        _verdict = Verdict.Works;
        return await use(connection).ConfigureAwait(false);
    }

    /// <summary>Runs a command of EF Core on such a connection.</summary>
    internal Task<T> QueryAsync<T>(DbContext context, Func<DbContext, Task<T>> query, CancellationToken cancellationToken)
    {
        // A pooled context serves a request next, and would have lost its data source.
        var isPooled = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.MaxPoolSize is not null;
        return isPooled ? query(context) : UseAsync(context, QueryOnAsync, () => query(context), cancellationToken);

        Task<T> QueryOnAsync(DbConnection connection)
        {
            context.Database.SetDbConnection(connection);
            return query(context);
        }
    }

    /// <summary>The relay's connections to SQLite bypass the pool anyway. Interceptors would not see a connection of ours.</summary>
    private static DbConnection? Create(DbContext context)
    {
        if (Providers.Of(context) == Provider.Sqlite || ShardKey.FromSettings(context) is null) return null;
        return DbProviderFactories.GetFactory(context.Database.GetDbConnection())?.CreateConnection();
    }
}
