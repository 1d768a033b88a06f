using Actors.Clustering;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Chooses how the members of a cluster find each other, in code instead of in settings.</summary>
public static class ClusteringActorsBuilderExtensions
{
    /// <summary>Keeps the membership of the cluster in Redis.</summary>
    /// <remarks>This has no effect inside <c>silo.AddActors</c>, where the silo keeps its own membership provider.</remarks>
    /// <param name="actors">The builder.</param>
    /// <param name="connectionString">A StackExchange.Redis connection string, or a <c>redis://</c> or <c>rediss://</c> URL.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors
    ///     .UseRedisClustering("redis:6379").UsePostgres("Host=db;Username=app;Password=secret;Database=app"));
    /// </code>
    /// </example>
    public static ActorsBuilder UseRedisClustering(this ActorsBuilder actors, string connectionString) => actors.Configure(options =>
    {
        options.Provider = ClusteringProvider.Redis;
        options.Redis = connectionString;
    });

    /// <summary>Keeps the membership of the cluster in PostgreSQL, in the schema <c>actors_membership</c>.</summary>
    /// <remarks>This has no effect inside <c>silo.AddActors</c>, where the silo keeps its own membership provider.</remarks>
    /// <param name="actors">The builder.</param>
    /// <param name="connectionString">An Npgsql or libpq connection string, or a <c>postgres://</c> URL.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsClient(actors => actors.UsePostgresClustering("Host=db;Username=app;Password=secret;Database=app"));
    /// </code>
    /// </example>
    public static ActorsBuilder UsePostgresClustering(this ActorsBuilder actors, string connectionString) => actors.Configure(options =>
    {
        options.Provider = ClusteringProvider.Postgres;
        options.Postgres = connectionString;
    });

    /// <summary>Keeps the membership of the cluster in PostgreSQL, and signs in with a password that changes.</summary>
    /// <param name="actors">The builder.</param>
    /// <param name="connectionString">An Npgsql or libpq connection string, or a <c>postgres://</c> URL.</param>
    /// <param name="passwordProvider">
    /// Returns the password for a new connection, such as a token of AWS IAM or Microsoft Entra. It is called for each one, so it should
    /// cache what is slow to get. It replaces a password in <paramref name="connectionString"/>.
    /// </param>
    /// <example>
    /// <code>
    /// builder.AddActorsClient(actors => actors.UsePostgresClustering("Host=db;Username=app;Database=app", tokens.GetAsync));
    /// </code>
    /// </example>
    public static ActorsBuilder UsePostgresClustering(
        this ActorsBuilder actors, string connectionString, Func<CancellationToken, ValueTask<string>> passwordProvider)
    {
        ArgumentNullException.ThrowIfNull(passwordProvider);
        return actors.UsePostgresClustering(connectionString).Configure(options => options.PostgresPasswordProvider = passwordProvider);
    }

    private static ActorsBuilder Configure(this ActorsBuilder actors, Action<ClusteringOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(actors);
        actors.Services.Configure(configure);
        return actors;
    }
}
