using System.Data.Common;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>What the contexts of an application say about their database, without a connection.</summary>
/// <param name="Reach">How the relay gets at the messages.</param>
/// <param name="Identity">Equal for all contexts on this database.</param>
/// <param name="IsShared">Whether all contexts use one connection, which only one thread may use at a time.</param>
internal sealed record DatabaseFacts(DatabaseReach Reach, object Identity, bool IsShared)
{
    /// <summary>Takes two contexts of different scopes.</summary>
    internal static DatabaseFacts Of(DbContext one, DbContext other)
    {
        OutboxTable.RequireInModel(one);
        OutboxColumns.RequireFit(one);
        var isShared = one.Database.IsRelational() && one.Database.GetDbConnection() == other.Database.GetDbConnection();
        return new DatabaseFacts(ReachOf(one, isShared), IdentityOf(one), isShared);
    }

    internal static object IdentityOf(DbContext context)
    {
        if (!context.Database.IsRelational())
        {
            // The in-memory provider names its store only here.
            var provider = context.GetService<IDbContextOptions>().Extensions.First(extension => extension.Info.IsDatabaseProvider);
            return provider.Info.LogFragment;
        }

        var connection = context.Database.GetDbConnection();
        return IsPrivate(context, connection) ? connection : DatabaseAddress.Of(context);
    }

    /// <summary>Whether the database ends with this process.</summary>
    internal static bool IsInMemory(DbContext context) => Providers.Of(context) switch
    {
        Provider.InMemory => true,
        Provider.Sqlite => IsInMemory(context, context.Database.GetDbConnection()),
        _ => false,
    };

    private static DatabaseReach ReachOf(DbContext one, bool isShared)
    {
        if (Providers.Of(one) == Provider.InMemory) return DatabaseReach.InMemory;
        if (!one.Database.IsRelational())
        {
            throw new ActorsSetupException(
                $"The outbox of {one.GetType().Name} needs a relational database, but its provider is {one.Database.ProviderName}. "
                + "Move the outbox to a context on a relational database, or remove AddActorsOutbox and call ActorsClient.");
        }

        var connection = one.Database.GetDbConnection();
        if (IsPrivate(one, connection)) return DatabaseReach.InMemory;
        if (!isShared) return DatabaseReach.OwnConnections;
        return IsInMemory(one, connection) ? DatabaseReach.InMemory : DatabaseReach.None;
    }

    /// <summary>Whether the database is in the memory of this connection alone.</summary>
    private static bool IsPrivate(DbContext context, DbConnection connection)
        => Providers.Of(context) == Provider.Sqlite && DatabaseAddress.ServerOf(connection) == ":memory:";

    /// <summary>SQLite takes the mode as a keyword, and as a part of a URI.</summary>
    private static bool IsInMemory(DbContext context, DbConnection connection)
    {
        if (Providers.Of(context) != Provider.Sqlite) return false;

        var settings = connection.ConnectionString.Replace(" ", "", StringComparison.Ordinal);
        return settings.Contains("mode=memory", StringComparison.OrdinalIgnoreCase)
            || settings.Contains(":memory:", StringComparison.Ordinal);
    }
}

/// <summary>How the relay gets at the messages of a database.</summary>
internal enum DatabaseReach
{
    /// <summary>All contexts share a connection to a durable database, so the relay could read what is not committed.</summary>
    None = 0,

    /// <summary>The relay reads the table.</summary>
    OwnConnections = 1,

    /// <summary>The database ends with the process, as in a test. Each commit hands its messages to the relay.</summary>
    InMemory = 2,
}
