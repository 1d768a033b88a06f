using Actors.Storage.Postgres;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Clustering;

/// <summary>The connections to the membership table in PostgreSQL, and explanations of their errors.</summary>
internal sealed class PostgresMembership : IAsyncDisposable
{
    /// <summary>The name of the driver in Orleans' provider.</summary>
    internal const string Invariant = "Npgsql";

    public PostgresMembership(IOptions<ClusteringOptions> options)
    {
        var builder = new NpgsqlDataSourceBuilder(PostgresAddress.Read(options.Value.Postgres!));
        var text = builder.ConnectionStringBuilder;
        text.SearchPath = PostgresMembershipSchema.Name;
        text.ApplicationName = "actors-membership";
        PostgresStart.UsePrimary(text);
        text.MaxPoolSize = 4;
        // A silo writes a heartbeat every 2 s, so a result that takes much longer is useless.
        text.Timeout = 5;
        text.CommandTimeout = 5;
        Place = PostgresFaults.Place(text);
        Source = builder.Build();
    }

    internal NpgsqlDataSource Source { get; }

    private string Place { get; }

    /// <summary>
    /// Returns a message for the user, or null if a retry may succeed. A missing table is such a case, because the first silo creates it.
    /// </summary>
    internal string? Explain(Exception exception)
    {
        for (var inner = exception; inner is not null; inner = inner.InnerException)
        {
            if (inner is PostgresException refused && !PostgresFaults.MayPass(refused) && !IsMissing(refused))
            {
                return $"{Place} cannot be used: {refused.Message}. {PostgresFaults.Advice(refused, PostgresMembershipSchema.Name)}";
            }
        }

        return null;
    }

    /// <summary>Whether the membership table does not exist.</summary>
    internal static bool IsMissing(Exception exception)
        // Orleans' provider reads the first row without a check, and throws this if the row with the cluster's version is missing.
        => exception is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName } or ArgumentOutOfRangeException;

    public ValueTask DisposeAsync() => Source.DisposeAsync();
}
