using System.Data.Common;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The table that the relay reads. A context can choose another one by the request, as for tenants, and the relay would never find its
/// messages. Interceptors and statements can make that choice too, so only an open connection tells.
/// </summary>
internal sealed class RelayDatabase(OutboxDatabase database)
{
    private readonly Lock _gate = new();
    private Task<string>? _place;

    private bool IsRead => database.Reach == DatabaseReach.OwnConnections;

    /// <summary>Finds the relay's table before a save needs it. That save would hold one connection while it waits for another.</summary>
    internal Task PlaceAsync() => IsRead ? AskRelayAsync(outdated: null) : Task.CompletedTask;

    /// <summary>Call it while the context's connection is open.</summary>
    /// <exception cref="ActorsSetupException">The context saves its messages somewhere else.</exception>
    internal void RequireSame(DbContext context)
    {
        if (!IsRead) return;

        using var query = CreateQuery(context);
        RequireAsync(context, Describe(context, query?.ExecuteScalar())).GetAwaiter().GetResult();
    }

    /// <inheritdoc cref="RequireSame"/>
    internal async Task RequireSameAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (!IsRead) return;

        var place = await PlaceOfAsync(context, cancellationToken).ConfigureAwait(false);
        await RequireAsync(context, place).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private static async Task<string> PlaceOfAsync(DbContext context, CancellationToken cancellationToken)
    {
        using var query = CreateQuery(context);
        return Describe(context, query is null ? null : await query.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false));
    }

    private static string TableOf(DbContext context) => DatabaseAddress.TableOf(context, OutboxTable.RequireInModel(context));

    private static string Describe(DbContext context, object? resolvedTable)
    {
        var connection = context.Database.GetDbConnection();
        return $"{resolvedTable as string ?? TableOf(context)} of '{connection.Database}' at '{DatabaseAddress.ServerOf(connection)}'";
    }

    /// <summary>In PostgreSQL, the search path of the session decides which table a name means. Other databases need no query.</summary>
    private static DbCommand? CreateQuery(DbContext context)
    {
        if (Providers.Of(context) != Provider.Postgres) return null;

        var query = context.Database.GetDbConnection().CreateCommand();
        query.Transaction = context.Database.CurrentTransaction?.GetDbTransaction();
        query.CommandText = "SELECT relnamespace::regnamespace || '.' || relname FROM pg_class WHERE oid = to_regclass(@name)";
        var name = query.CreateParameter();
        name.ParameterName = "name";
        name.Value = TableOf(context);
        query.Parameters.Add(name);
        return query;
    }

    private async Task RequireAsync(DbContext context, string place)
    {
        var known = AskRelayAsync(outdated: null);
        if (place == await known.ConfigureAwait(false)) return;

        // The settings can have changed, or the table can be new.
        var current = await AskRelayAsync(outdated: known).ConfigureAwait(false);
        if (place == current) return;

        throw new ActorsSetupException(
            $"This {context.GetType().Name} saves its messages in {place}, but they are delivered from {current}. Nothing was saved. "
            + "Use a context type of its own for each database, or put the outbox into a schema that all tenants share.");
    }

    private Task<string> AskRelayAsync(Task<string>? outdated)
    {
        lock (_gate)
        {
            if (_place is { IsFaulted: false, IsCanceled: false } && _place != outdated) return _place;

            // The relay runs in no request. Its context must not see the caller's ambient values, such as the tenant.
            using var unshared = ExecutionContext.SuppressFlow();
            return _place = Task.Run(() => database.UseOpenAsync(context => PlaceOfAsync(context, default), default));
        }
    }
}
