using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Keeps a connection of the relay out of the application's pool. Tests call <c>EnsureDeleted</c> at any time, and the pool would then
/// hand them a connection to the deleted file.
/// </summary>
internal sealed class UnpooledSqlite(DbConnection connection, string original) : IDisposable
{
    /// <summary>A pooled context keeps its connection object for the application's next request.</summary>
    public void Dispose()
    {
        if (connection.State == ConnectionState.Closed) connection.ConnectionString = original;
    }

    /// <summary>Returns null if there is nothing to change.</summary>
    internal static UnpooledSqlite? Begin(DbContext context)
    {
        if (Providers.Of(context) != Provider.Sqlite) return null;

        var connection = context.Database.GetDbConnection();
        var settings = new DbConnectionStringBuilder { ConnectionString = connection.ConnectionString };

        // Each opening of an encrypted file derives its key, which is slow on purpose.
        if (connection.State != ConnectionState.Closed || settings.ContainsKey("Password")) return null;

        var unpooled = new UnpooledSqlite(connection, connection.ConnectionString);
        settings["Pooling"] = false;
        connection.ConnectionString = settings.ConnectionString;
        return unpooled;
    }
}
