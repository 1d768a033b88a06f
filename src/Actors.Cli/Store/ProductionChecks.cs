using System.Text.Json.Nodes;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Store;

/// <summary>
/// Says what a server lacks for production. These are warnings, because it may be for development.
/// </summary>
internal static class ProductionChecks
{
    private const string UseCluster =
        "In production, run at least three silos. Set Actors:Clustering:Provider to Postgres, and ConnectionStrings:actors_postgres to "
        + "their database.";

    internal static IEnumerable<Finding> Examine(JsonNode store)
    {
        if (store["setup"] is not { } setup) yield break;
        var silos = setup["silos"]!.AsArray().OfType<JsonNode>().ToList();
        var databases = store["databases"]!.AsArray().OfType<JsonNode>().ToList();

        if (ExamineVolume(setup) is { } volume) yield return volume;
        if (ExamineCluster(setup, silos.Count) is { } cluster) yield return cluster;
        if (IsInMemory(setup)) yield break;

        if (IsSqliteOrPostgres(store) && ExamineExpectedId(silos, databases) is { } expectedId) yield return expectedId;
        if (ExamineSecretKeys(silos) is { } keys) yield return keys;
        foreach (var standby in databases.Select(ExamineStandby).OfType<Finding>()) yield return standby;
    }

    /// <summary>Whether the store is known to record its id and its backups.</summary>
    internal static bool IsSqliteOrPostgres(JsonNode store) => $"{store["setup"]?["storage"]}" is "sqlite" or "postgres";

    private static bool IsInMemory(JsonNode setup) => $"{setup["storage"]}" == "memory";

    private static Finding? ExamineVolume(JsonNode setup)
    {
        if (setup["lacksVolume"]?.GetValue<bool>() is not true) return null;
        return Warning(
            "The data folder is not on a persistent volume. All state is lost when the container is replaced.",
            "Keep the state in your PostgreSQL with actors.UsePostgres(connectionString), or mount a named volume at the folder.");
    }

    private static Finding? ExamineCluster(JsonNode setup, int activeSilos)
    {
        if (IsInMemory(setup))
        {
            return Warning(
                "The store is in memory. All state is lost when the server stops.",
                $"{UseCluster} Remove UseMemory, or the setting Actors:Storage:Provider.");
        }

        if (setup["standsBy"]?.GetValue<bool>() is true)
        {
            return Warning(
                "This node stands by. It runs no jobs, sagas, timers or schedules while another single node uses the store.",
                $"That is usual during a release. Otherwise stop the other node. {UseCluster}");
        }

        var hasTable = setup["hasMembershipTable"]!.GetValue<bool>();
        if (hasTable)
        {
            if (activeSilos != 1) return null;
            return Warning(
                "The cluster has only one active silo. Nothing takes over if it fails.",
                "Run at least three silos, on different machines.");
        }

        // Orleans' development clustering lets further silos join a primary one.
        if (activeSilos > 1) return Warning("The silos have no membership table. They depend on their primary silo.", UseCluster);

        var import = $"{setup["storage"]}" == "sqlite" ? " Copy the data there with 'actors store import'." : "";
        return Warning("The server is a single node. Nothing takes over if it fails.", UseCluster + import);
    }

    private static Finding? ExamineExpectedId(List<JsonNode> silos, List<JsonNode> databases)
    {
        if (NameLacking(silos, silo => IsFalse(silo["hasExpectedId"])) is not { } where) return null;

        // A silo refuses the id of a spare, and that of a drained database once it is removed.
        var member = databases.Find(database => $"{database["role"]}" == "member" && $"{database["id"]}".Length > 0);
        var id = member?["id"]?.ToString() ?? "the id of a member in 'actors store show'";
        return Warning(
            $"ExpectedId is not set{where}. A wrong address or a lost disk would start an empty store.",
            $"Set Actors:Storage:ExpectedId to {id}.");
    }

    private static Finding? ExamineSecretKeys(List<JsonNode> silos)
    {
        if (NameLacking(silos, silo => IsFalse(silo["hasSecretKeys"])) is not { } where) return null;

        // A silo with a new key of its own could not read what the others have encrypted.
        var othersHaveKeys = silos.Exists(silo => silo["hasSecretKeys"]?.GetValue<bool>() is true);
        if (othersHaveKeys)
        {
            return Warning(
                $"No key for secrets is set{where}. Requests that read or write a [Secret] fail there.",
                "Set Actors:Storage:SecretKeys to the keys of the other silos.");
        }

        return Warning(
            $"No key for secrets is set{where}. Outside Development, a request that writes a secret is refused.",
            "If you store secrets, use the store's key, or create the first one with 'actors init'. Set Actors:Storage:SecretKeys:0 to "
                + "it on every silo. Earlier records stay in clear text until they are written again.");
    }

    private static Finding? ExamineStandby(JsonNode database)
    {
        if ($"{database["role"]}" is not ("member" or "drained")) return null;
        if (database["lacksStandby"]?.GetValue<bool>() is not true) return null;

        // In the other order, every commit would wait for a standby that does not exist.
        return Warning(
            $"The database '{database["id"]}' has no synchronous standby. A failover would lose acknowledged changes.",
            "Add a standby, and then set synchronous_standby_names. A service that replicates its storage (Aurora, Neon, RDS Multi-AZ) "
                + "needs none.");
    }

    /// <summary>Returns the words that name the silos with a lack. They are empty if all have it, and null if none has.</summary>
    private static string? NameLacking(List<JsonNode> silos, Predicate<JsonNode> lacks)
    {
        var lacking = silos.FindAll(lacks);
        if (lacking.Count == 0) return null;
        if (lacking.Count == silos.Count) return "";

        var names = lacking.Select(silo => $"{silo["address"]} ('{silo["host"]}')");
        return $" on the {(lacking.Count == 1 ? "silo" : "silos")} {string.Join(", ", names)}";
    }

    private static bool IsFalse(JsonNode? flag) => flag?.GetValue<bool>() is false;

    private static Finding Warning(string text, string advice) => new(Alert: null, text, advice) { IsWarning = true };
}
