using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>Is equal for the contexts of all tenants that share one table.</summary>
/// <param name="Table">Names the table and its database.</param>
/// <param name="Login">The settings that can select a schema, such as the user. Unlike the table, they are not shown.</param>
internal sealed record ShardKey(object Table, string Login = "")
{
    /// <summary>Returns null if an interceptor can choose the table, so that only an open connection tells.</summary>
    internal static ShardKey? FromSettings(DbContext context)
    {
        var identity = DatabaseFacts.IdentityOf(context);
        if (!context.Database.IsRelational() || identity is not string database) return new ShardKey(identity);
        if (HasConnectionInterceptor(context)) return null;

        var table = DatabaseAddress.TableOf(context, OutboxTable.RequireInModel(context));
        return new ShardKey($"{table} at '{database}'", DatabaseAddress.LoginOf(context));
    }

    internal static bool HasConnectionInterceptor(DbContext context)
    {
        var interceptors = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];
        return interceptors.OfType<IDbConnectionInterceptor>().Any();
    }

    internal static ShardKey Of(DbContext context)
    {
        if (FromSettings(context) is { } key) return key;

        context.Database.OpenConnection();
        try
        {
            return new ShardKey(RelayDatabase.PlaceOf(context));
        }
        finally
        {
            context.Database.CloseConnection();
        }
    }

    internal static async Task<ShardKey> OfAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (FromSettings(context) is { } key) return key;

        await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var connection = context.Database.GetDbConnection();
            return new ShardKey(await RelayDatabase.PlaceOfAsync(context, connection, cancellationToken).ConfigureAwait(false));
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}
