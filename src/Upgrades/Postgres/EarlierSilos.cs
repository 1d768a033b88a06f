using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Npgsql;

namespace Actors.Upgrades;

/// <summary>Keeps the silos of earlier releases away from a migration. See src/Actors.Runtime/Cluster/README.md.</summary>
internal static class EarlierSilos
{
    /// <summary>
    /// Makes every silo that has verified the database verify it again, and so find the new number. Released silos compare the text of the
    /// epoch, so a leading zero does that without a recovery.
    /// </summary>
    internal static readonly string Fence =
        $"""
        {CommitGate.Close};
        insert into actors.meta as m values ('{MetaKeys.Epoch}', '0') on conflict (key) do update set value = '0' || m.value;
        {CommitGate.ReplaceStamp}
        """;

    /// <summary>Whether silos run that know no gate of commits. Every later one stamps a database first.</summary>
    internal const string HasUngatedWriters =
        $"select exists (select {Sessions}) and not exists (select from actors.meta where key = '{MetaKeys.Stamp}')";

    /// <summary>
    /// Sessions of this build say this. Releases up to 0.7.0 have given a recovered or grown database a trigger that refuses other commits.
    /// </summary>
    internal const string PassTrigger = "set actors.gated = on";

    // The names of reads, commits and marks. A silo that is only starting, a front end and a command have others.
    private const string Sessions =
        "from pg_stat_activity where datname = current_database() and application_name ~ '^actors($|-commits$|-silo |-node )'";

    private const string Addresses = $"select string_agg(distinct coalesce(host(client_addr), 'an unknown address'), ', ') {Sessions}";

    /// <summary>Returns the addresses of the silos that use the database, or null. They are old if it then still needs a step.</summary>
    internal static async Task<string?> FindAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
        => await Sql.ScalarAsync(connection, Addresses, cancellationToken).ConfigureAwait(false) as string;

    internal static ActorsSetupException Refuse(string place, string addresses) => new(
        $"{place} must be migrated, but silos of an earlier release use it from {addresses}. Nothing was changed. Stop all silos, front "
        + "ends and .NET clients of the earlier release, then start this one. If a silo's machine is lost, end its sessions in that "
        + $"database: select pg_terminate_backend(pid) {Sessions}")
    { IsTransient = true };
}
