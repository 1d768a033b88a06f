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

    /// <summary>Names the table that a context's open connection writes to.</summary>
    internal static string PlaceOf(DbContext context)
    {
        var connection = context.Database.GetDbConnection();
        using var query = CreateQuery(context, connection);
        return Describe(context, connection, query?.ExecuteScalar());
    }

    /// <inheritdoc cref="PlaceOf"/>
    internal static async Task<string> PlaceOfAsync(DbContext context, DbConnection connection, CancellationToken cancellationToken)
    {
        using var query = CreateQuery(context, connection);
        var resolved = query is null ? null : await query.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
        return Describe(context, connection, resolved);
    }

    /// <exception cref="ActorsSetupException">The context saves its messages somewhere else.</exception>
    internal async Task RequireAsync(DbContext context, string place)
    {
        if (!IsRead) return;

        var known = AskRelayAsync(outdated: null);
        if (place == await known.ConfigureAwait(false)) return;

        // The settings can have changed, or the table can be new.
        var current = await AskRelayAsync(outdated: known).ConfigureAwait(false);
        if (place == current) return;

        var name = context.GetType().Name;
        throw new ActorsSetupException(
            $"This {name} saves its messages in {place}, but they are delivered from {current}. Nothing was saved. If the tenant decides "
            + $"that, call AddActorsOutbox<{name}>(outbox => outbox.UseTenants<YourTenants>()), and choose the database or the schema "
            + "in the connection string, the model or a connection interceptor.");
    }

    private static string TableOf(DbContext context) => DatabaseAddress.TableOf(context, OutboxTable.RequireInModel(context));

    private static string Describe(DbContext context, DbConnection connection, object? resolvedTable)
        => $"{resolvedTable as string ?? TableOf(context)} of '{connection.Database}' at '{DatabaseAddress.ServerOf(connection)}'";

    /// <summary>In PostgreSQL, the search path of the session decides which table a name means. Other databases need no query.</summary>
    private static DbCommand? CreateQuery(DbContext context, DbConnection connection)
    {
        if (Providers.Of(context) != Provider.Postgres) return null;

        var query = connection.CreateCommand();
        query.Transaction = context.Database.CurrentTransaction?.GetDbTransaction();
        query.CommandText = "SELECT relnamespace::regnamespace || '.' || relname FROM pg_class WHERE oid = to_regclass(@name)";
        var name = query.CreateParameter();
        name.ParameterName = "name";
        name.Value = TableOf(context);
        query.Parameters.Add(name);
        return query;
    }

    private Task<string> AskRelayAsync(Task<string>? outdated)
    {
        lock (_gate)
        {
            if (_place is not { IsCompletedSuccessfully: true }) database.NoteAnswer();
            if (_place is { IsFaulted: false, IsCanceled: false } && _place != outdated) return _place;

            // The relay runs in no request. Its context must not see the caller's ambient values, such as the tenant.
            using var unshared = ExecutionContext.SuppressFlow();
            return _place = Task.Run(AskAsync);
        }

        Task<string> AskAsync() => database.UseOpenAsync(PlaceOfAsync, CancellationToken.None);
    }
}
