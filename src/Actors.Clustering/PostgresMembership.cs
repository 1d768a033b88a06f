using Actors.Storage.Postgres;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Clustering;

/// <summary>The connections to the membership table in PostgreSQL, and explanations of their errors.</summary>
internal sealed class PostgresMembership : IAsyncDisposable
{
    /// <summary>The name of the driver in Orleans' provider.</summary>
    internal const string Invariant = "Npgsql";

    // Orleans' provider names its table without a schema. The queries of PostgresMembershipSchema rely on read committed.
    private const string Settings =
        $"set search_path = {PostgresMembershipSchema.Name}; set default_transaction_isolation = 'read committed'";

    private readonly string _address;
    private readonly PostgresPassword? _password;

    /// <param name="options">The address.</param>
    /// <param name="services">The process's settings and logging, to follow a password in a file.</param>
    /// <param name="isClient">Whether the process only reads the table, which a standby can answer too.</param>
    public PostgresMembership(IOptions<ClusteringOptions> options, IServiceProvider? services = null, bool isClient = false)
    {
        _address = PostgresAddress.Read(options.Value.Postgres!);
        var provider = options.Value.PostgresPasswordProvider ?? PasswordFile.Follow(options.Value.Postgres!, services);
        _password = provider is null ? null : new PostgresPassword(provider);
        var builder = CreateBuilder();
        var session = new PostgresSession(Settings, needsPrimary: !isClient, BuildPlain);
        builder.UsePhysicalConnectionInitializer(session.Prepare, session.PrepareAsync);
        Place = PostgresFaults.Place(builder.ConnectionStringBuilder);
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
            if (inner is NpgsqlException refused && !PostgresFaults.MayPass(refused) && !IsMissing(refused))
            {
                return $"{Place} cannot be used: {PostgresFaults.Explain(refused, PostgresMembershipSchema.Name)}";
            }
        }

        return null;
    }

    /// <summary>Whether the membership table does not exist.</summary>
    internal static bool IsMissing(Exception exception)
        // Orleans' provider reads the first row without a check, and throws this if the row with the cluster's version is missing.
        => exception is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName } or ArgumentOutOfRangeException;

    public ValueTask DisposeAsync() => Source.DisposeAsync();

    private NpgsqlDataSource BuildPlain()
    {
        var builder = CreateBuilder();
        builder.ConnectionStringBuilder.Pooling = false;
        return builder.Build();
    }

    private NpgsqlDataSourceBuilder CreateBuilder()
    {
        var builder = new NpgsqlDataSourceBuilder(_address).ConfigureTracing(PostgresConnections.TraceOnlyRequests);

        // The table has only built-in types. The pool would otherwise begin with a costly query of the catalog.
        builder.ConfigureTypeLoading(types => types.EnableTypeLoading(false));
        var text = builder.ConnectionStringBuilder;
        text.SearchPath = null;
        text.ApplicationName = "actors-membership";
        PostgresConnections.Adapt(text);
        if (PostgresConnections.TakePfx(text) is { } identify) builder.UseSslClientAuthenticationOptionsCallback(identify);
        text.MaxPoolSize = 4;
        // A reset would undo the settings.
        text.NoResetOnClose = true;
        // A silo writes a heartbeat every 2 s, so a result that takes much longer is useless.
        text.Timeout = 5;
        text.CommandTimeout = 5;
        if (_password is null) return builder;

        PostgresPassword.RemoveFrom(text);
        return builder.UsePasswordProvider(_password.Get, _password.GetAsync);
    }
}
