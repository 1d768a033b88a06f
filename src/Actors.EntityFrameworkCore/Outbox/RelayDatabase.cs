using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The database that the relay reads. A context can choose another one by the request, as for tenants, and the relay would never find
/// its messages.
/// </summary>
/// <param name="scopes">The application's services.</param>
/// <param name="contextOf">Returns a context that its scope disposes.</param>
internal sealed class RelayDatabase(IServiceScopeFactory scopes, Func<IServiceProvider, DbContext> contextOf)
{
    private const string PostgresProvider = "Npgsql.EntityFrameworkCore.PostgreSQL";

    private string? _settings;
    private string? _place;

    /// <exception cref="ActorsSetupException">The context saves its messages somewhere else.</exception>
    internal void RequireSame(DbContext context)
    {
        if (!InterceptsConnections(context) && SettingsOf(context) == (_settings ??= AskRelay(SettingsOf))) return;

        // Other settings can mean the same table. The relay's can have changed too.
        var place = PlaceOf(context);
        if (place == _place) return;

        _settings = null;
        _place = AskRelay(PlaceOf);
        if (place == _place) return;

        throw new ActorsSetupException(
            $"This {context.GetType().Name} saves its messages in {place}, but they are delivered from {_place}. Nothing was saved. "
            + "Use a context type of its own for each database.");
    }

    /// <summary>Such an interceptor can change the connection string or the search path.</summary>
    private static bool InterceptsConnections(DbContext context)
        => context.GetService<IInterceptors>().Aggregate<IDbConnectionInterceptor>() is not null;

    private static string TableOf(DbContext context) => DatabaseAddress.TableOf(context, OutboxTable.RequireInModel(context));

    private static string SettingsOf(DbContext context) => $"{TableOf(context)} {context.Database.GetConnectionString()}";

    /// <summary>Asks an open connection where the table is.</summary>
    private static string PlaceOf(DbContext context) => context.Database.CreateExecutionStrategy().Execute(() =>
    {
        context.Database.OpenConnection();
        try
        {
            var connection = context.Database.GetDbConnection();
            return $"{ResolveTable(context)} of '{connection.Database}' at '{connection.DataSource}'";
        }
        finally
        {
            context.Database.CloseConnection();
        }
    });

    /// <summary>In PostgreSQL, the search path of the session decides which table a name means.</summary>
    private static string ResolveTable(DbContext context)
    {
        var table = TableOf(context);
        if (context.Database.ProviderName != PostgresProvider) return table;

        using var command = context.Database.GetDbConnection().CreateCommand();
        command.Transaction = context.Database.CurrentTransaction?.GetDbTransaction();
        command.CommandText = "SELECT relnamespace::regnamespace || '.' || relname FROM pg_class WHERE oid = to_regclass(@name)";
        var name = command.CreateParameter();
        name.ParameterName = "name";
        name.Value = table;
        command.Parameters.Add(name);
        return command.ExecuteScalar() as string ?? table;
    }

    /// <summary>The relay runs in no request. Its context must not see the caller's ambient values, such as the tenant.</summary>
    private string AskRelay(Func<DbContext, string> ask)
    {
        Task<string> asking;
        using (ExecutionContext.SuppressFlow())
        {
            asking = Task.Factory.StartNew(Ask, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }

        return asking.GetAwaiter().GetResult();

        string Ask()
        {
            using var scope = scopes.CreateScope();
            return ask(contextOf(scope.ServiceProvider));
        }
    }
}
