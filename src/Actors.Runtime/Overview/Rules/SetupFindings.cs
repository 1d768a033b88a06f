using Actors.Cluster;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Says what a server lacks for production. These are warnings, because it may be for development.</summary>
internal static class SetupFindings
{
    private const string UseCluster =
        "In production, run at least three silos. Set Actors:Clustering:Provider to Postgres, and ConnectionStrings:actors_postgres to "
        + "their database.";

    private static readonly FindingSubject Silos = new(SubjectKind.Silo);

    internal static IEnumerable<Finding> Of(StoreDescription store)
    {
        if (store.Setup is not { } setup) yield break;

        if (OfVolume(setup) is { } volume) yield return volume;
        if (OfCluster(setup) is { } cluster) yield return cluster;
        if (setup.Storage == "memory") yield break;

        // Only these are known to record their id and their backups.
        if (setup.Storage is "sqlite" or "postgres")
        {
            if (OfExpectedId(setup, store) is { } expectedId) yield return expectedId;
            if (OfBackup(store) is { } backup) yield return backup;
        }

        if (OfSecretKeys(setup) is { } keys) yield return keys;
        foreach (var standby in store.Databases.Select(OfStandby).OfType<Finding>()) yield return standby;
    }

    private static Finding? OfVolume(SetupDescription setup)
    {
        if (!setup.LacksVolume) return null;
        const string advice =
            "Keep the state in your PostgreSQL with actors.UsePostgres(connectionString), or mount a named volume at the folder.";
        return new Finding(SetupNoVolume, StoreFindings.Subject, "The data folder is not on a persistent volume", advice)
        {
            Detail = "All state is lost when the container is replaced.",
        };
    }

    private static Finding? OfCluster(SetupDescription setup)
    {
        if (setup.Storage == "memory")
        {
            const string advice = $"{UseCluster} Remove UseMemory, or the setting Actors:Storage:Provider.";
            return new Finding(SetupInMemory, StoreFindings.Subject, "The store is in memory", advice)
            {
                Detail = "All state is lost when the server stops.",
            };
        }

        if (setup.StandsBy)
        {
            const string advice = $"That is usual during a release. Otherwise stop the other node. {UseCluster}";
            return new Finding(SetupStandsBy, Silos, "This node stands by", advice)
            {
                Detail = "It runs no jobs, sagas, timers or schedules while another single node uses the store.",
            };
        }

        if (setup.HasMembershipTable)
        {
            if (setup.Silos.Length != 1) return null;
            return NoFailover("The cluster has only one active silo", "Run at least three silos, on different machines.");
        }

        // Orleans' development clustering lets further silos join a primary one.
        if (setup.Silos.Length > 1)
        {
            return NoFailover("The silos have no membership table", UseCluster) with { Detail = "They depend on their primary silo." };
        }

        var import = setup.Storage == "sqlite" ? " Copy the data there with 'actors store import'." : "";
        return NoFailover("The server is a single node", UseCluster + import);
    }

    private static Finding NoFailover(string cause, string advice)
        => new(SetupNoFailover, Silos, cause, advice) { Detail = "Nothing takes over if it fails." };

    private static Finding? OfExpectedId(SetupDescription setup, StoreDescription store)
    {
        if (NameLacking(setup, silo => silo.HasExpectedId is false) is not { } where) return null;

        // A silo refuses the id of a spare, and that of a drained database once it is removed.
        var member = store.Databases.FirstOrDefault(database => database is { Role: "member", Id.Length: > 0 });
        var id = member?.Id ?? "the id of a member in 'actors store show'";
        return new Finding(SetupNoExpectedId, Silos, $"ExpectedId is not set{where}", $"Set Actors:Storage:ExpectedId to {id}.")
        {
            Detail = "A wrong address or a lost disk would start an empty store.",
        };
    }

    private static Finding? OfBackup(StoreDescription store)
    {
        // A database that is down does not tell its backup.
        if (store.BackupAge is not null || StoreFindings.HasOutage(store)) return null;
        const string advice = "Run 'actors store backup DIR --keep 7' every day, unless other tools back up the store.";
        return new Finding(SetupNoBackup, StoreFindings.Subject, "No backup is recorded", advice);
    }

    private static Finding? OfSecretKeys(SetupDescription setup)
    {
        if (NameLacking(setup, silo => silo.HasSecretKeys is false) is not { } where) return null;
        var cause = $"No key for secrets is set{where}";

        // A silo with a new key of its own could not read what the others have encrypted.
        var othersHaveKeys = setup.Silos.Any(silo => silo.HasSecretKeys is true);
        if (othersHaveKeys)
        {
            return new Finding(SetupNoSecretKeys, Silos, cause, "Set Actors:Storage:SecretKeys to the keys of the other silos.")
            {
                Detail = "Requests that read or write a [Secret] fail there.",
            };
        }

        const string advice = "If you store secrets, use the store's key, or create the first one with 'actors init'. Set "
            + "Actors:Storage:SecretKeys:0 to it on every silo. Earlier records stay in clear text until they are written again.";
        return new Finding(SetupNoSecretKeys, Silos, cause, advice)
        {
            Detail = "Outside Development, a request that writes a secret is refused.",
        };
    }

    private static Finding? OfStandby(DatabaseDescription database)
    {
        if (database is not { Role: "member" or "drained", Usage.LacksStandby: true }) return null;

        // In the other order, every commit would wait for a standby that does not exist.
        const string advice = "Add a standby, and then set synchronous_standby_names. A service that replicates its storage "
            + "(Aurora, Neon, RDS Multi-AZ) needs none.";
        var subject = new FindingSubject(SubjectKind.Store, database.Id);
        return new Finding(SetupNoStandby, subject, $"The database {database.Id} has no synchronous standby", advice)
        {
            Detail = "A failover would lose acknowledged changes.",
        };
    }

    /// <summary>Returns the words that name the silos with a lack. They are empty if all have it, and null if none has.</summary>
    private static string? NameLacking(SetupDescription setup, Func<SiloSetupDescription, bool> lacks)
    {
        var lacking = setup.Silos.Where(lacks).ToList();
        if (lacking.Count == 0) return null;
        if (lacking.Count == setup.Silos.Length) return "";

        var names = lacking.Select(silo => $"{silo.Address} ('{silo.Host}')");
        return $" on the {(lacking.Count == 1 ? "silo" : "silos")} {string.Join(", ", names)}";
    }
}
