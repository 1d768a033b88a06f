using Actors.Storage;
using Actors.Storage.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Orleans.Hosting;

/// <summary>Keeps state in PostgreSQL.</summary>
public static class PostgresActorsBuilderExtensions
{
    /// <summary>
    /// Keeps state in a PostgreSQL database, which all silos of a cluster share. The schema <c>actors</c> is created in it. To distribute the
    /// state over several databases, call this once for each, in the same order in every silo.
    /// </summary>
    /// <remarks>
    /// The connection string can name a Unix socket (<c>Host=/var/run/postgresql</c>), a password file (<c>Passfile</c>), a private
    /// authority (<c>Root Certificate</c>), or a client certificate (<c>SSL Certificate</c> and <c>SSL Key</c>). For Kerberos, give no
    /// password. With Npgsql 11, remove <c>Multiplexing</c>.
    /// </remarks>
    /// <param name="actors">The builder.</param>
    /// <param name="connectionString">An Npgsql or libpq connection string, or a <c>postgres://</c> URL.</param>
    /// <param name="configure">Changes other options.</param>
    /// <example>
    /// <code>
    /// builder.UseOrleans(silo => silo
    ///     .UseRedisClustering("localhost:6379")
    ///     .AddActors(actors => actors.UsePostgres("Host=db;Username=app;Password=secret;Database=app").AddEntity&lt;Account&gt;()));
    /// </code>
    /// </example>
    public static ActorsBuilder UsePostgres(this ActorsBuilder actors, string connectionString, Action<PostgresStorageOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(actors);

        // GetConnectionString returns null for a missing setting. The start reports an empty string.
        var options = new PostgresStorageOptions { ConnectionString = connectionString ?? "", StartTimeout = TimeSpan.FromSeconds(30) };
        configure?.Invoke(options);
        var database = ServiceDescriptor.Singleton<IRecordDatabase>(services => new PostgresDatabase(
            services.GetService<DatabaseHost>() is { } host ? options.CompletedBy(host) : options,
            services.GetRequiredService<TimeProvider>(),
            services.GetRequiredService<ILogger<PostgresDatabase>>()));
        actors.Services.Add(database);
        actors.Services.AddSingleton<IWarmedDatabase>(new PostgresWarmUp(options, () => actors.Services.Contains(database)));
        return actors;
    }
}
