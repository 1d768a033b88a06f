using Actors.Hosting;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Clustering;

/// <summary>Prepares PostgreSQL before a silo joins: waits for it, refuses a server that may lose data, and creates the membership table.</summary>
internal sealed class PostgresStartup(PostgresMembership membership, IOptions<ClusteringOptions> options, TimeProvider time, ILogger<PostgresStartup> logger)
    : StartupStep
{
    protected override Task PrepareAsync(CancellationToken cancellationToken)
    {
        var rules = new PostgresStartRules("Actors:Clustering", PostgresMembershipSchema.Name, options.Value.StartTimeout, options.Value.AllowUnsafe);
        return new PostgresStart(membership.Source, rules, time, logger).RunAsync(PostgresMembershipSchema.MigrateAsync, cancellationToken);
    }
}
