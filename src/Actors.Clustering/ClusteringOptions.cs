using Actors.Hosting;
using Actors.Input;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Actors.Clustering;

/// <summary>Which cluster a process belongs to, and how its members find each other.</summary>
internal sealed class ClusteringOptions
{
    /// <summary>How a silo or front end finds its cluster. Default: <see cref="ClusteringProvider.Embedded"/>.</summary>
    public ClusteringProvider Provider { get; set; } = ClusteringProvider.Embedded;

    /// <summary>The name of the cluster. Silos with different names never join each other. <c>Actors:ClusterId</c>. Default: actors.</summary>
    public string ClusterId { get; set; } = "actors";

    /// <summary>
    /// Orleans' <c>ServiceId</c>, which is the same in every silo and client, and never changes: Orleans' own storage providers make it part
    /// of their keys. An existing Orleans cluster keeps the one that it has. <c>Actors:ServiceId</c>. Default: actors.
    /// </summary>
    public string ServiceId { get; set; } = "actors";

    /// <summary>Redis, for membership: <c>ConnectionStrings:actors_redis</c>. Needed with <see cref="ClusteringProvider.Redis"/>. Default: none.</summary>
    public string? Redis { get; set; }

    /// <summary>
    /// PostgreSQL, for membership: <c>ConnectionStrings:actors_postgres</c>. Needed with <see cref="ClusteringProvider.Postgres"/>. Default: none.
    /// </summary>
    public string? Postgres { get; set; }

    /// <summary>Returns the password for a new connection to <see cref="Postgres"/>. Default: none.</summary>
    internal Func<CancellationToken, ValueTask<string>>? PostgresPasswordProvider { get; set; }

    /// <summary>How long a silo's start waits for a Redis or PostgreSQL that cannot be reached. 0 to 1 h. <c>Actors:Clustering:StartTimeout</c>. Default: 30 s.</summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether to use a Redis or PostgreSQL that may lose the membership table: one that evicts keys, does not write to disk, or has fsync,
    /// full_page_writes or synchronous_commit off. A warning is logged then. <c>Actors:Clustering:AllowUnsafe</c>. Default: false.
    /// </summary>
    public bool AllowUnsafe { get; set; }
}

/// <summary>How the members of a cluster find each other.</summary>
internal enum ClusteringProvider
{
    /// <summary>Not set.</summary>
    Unknown = 0,

    /// <summary>One process is the whole cluster.</summary>
    Embedded = 1,

    /// <summary>Membership is kept in Redis.</summary>
    Redis = 2,

    /// <summary>Membership is kept in PostgreSQL.</summary>
    Postgres = 3,
}

internal sealed class ClusteringOptionsValidator(ClusteringProvider[] allowed, IConfiguration configuration) : IValidateOptions<ClusteringOptions>
{
    public ValidateOptionsResult Validate(string? name, ClusteringOptions options)
    {
        var unsafely = configuration["Actors:Clustering:AllowUnsafe"];
        var all = new ValidateOptionsResultBuilder();
        all.AddResult(
            new SettingsCheck("Actors")
                .Require(
                    "Clustering:Provider",
                    configuration["Actors:Clustering:Provider"] ?? options.Provider.ToString(),
                    allowed.Contains(options.Provider),
                    allowed.Contains(ClusteringProvider.Embedded)
                        ? $"Use {string.Join(" or ", allowed)}."
                        : $"A client needs a cluster. Use {string.Join(" or ", allowed)}, as its silos do.")
                .Require("ClusterId", options.ClusterId, options.ClusterId is { Length: > 0 and <= 100 }, "Use 1 to 100 characters.")
                .Require("ServiceId", options.ServiceId, options.ServiceId is { Length: > 0 and <= 100 }, "Use 1 to 100 characters.")
                .RequireClean("ClusterId", options.ClusterId)
                .RequireClean("ServiceId", options.ServiceId)
                .Require(
                    "Clustering:StartTimeout",
                    configuration["Actors:Clustering:StartTimeout"] ?? options.StartTimeout.ToString(),
                    options.StartTimeout >= TimeSpan.Zero && options.StartTimeout <= TimeSpan.FromHours(1),
                    "Use a duration from 0s to 1h.")
                .Require("Clustering:AllowUnsafe", unsafely, unsafely is null || bool.TryParse(unsafely, out _), "Use true or false.")
                .Result());
        all.AddResult(options.Provider switch
        {
            ClusteringProvider.Redis => Connection(
                options.Provider, ConnectionSetting.Redis, options.Redis, RedisAddress.Read, RedisAddress.Allowed),
            ClusteringProvider.Postgres => Connection(
                options.Provider, ConnectionSetting.Postgres, options.Postgres, PostgresAddress.Read, PostgresAddress.Allowed),
            _ => ValidateOptionsResult.Success,
        });
        foreach (var conflict in ConnectionSetting.FindConflicts(configuration)) all.AddError(conflict);
        return all.Build();
    }

    /// <summary>Requires an address that <paramref name="read"/> accepts. It may contain a password, so it is not shown.</summary>
    internal static SettingsCheck RequireAddress(SettingsCheck check, string key, string address, Func<string, object> read, string allowed)
    {
        try
        {
            read(address);
            return check;
        }
        catch (FormatException fault)
        {
            // The reader ignores white space around an address, so that is not the cause.
            var cause = StrayCharacters.Explain(address.Trim()) ?? $"{fault.Message} {allowed}";
            return check.Require(key, "...", false, $"It is not a valid connection string. {cause}");
        }
    }

    private ValidateOptionsResult Connection(
        ClusteringProvider provider, ConnectionSetting setting, string? value, Func<string, object> read, string allowed)
    {
        var check = new SettingsCheck(ConnectionSetting.Section);
        var name = setting.NameIn(configuration);
        return string.IsNullOrWhiteSpace(value)
            ? check.Require(name, "", false, $"It is required when Actors:Clustering:Provider is {provider}. {allowed}").Result()
            : RequireAddress(check, name, value, read, allowed).Result();
    }
}
