using Actors.Storage;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Cluster;

/// <summary>
/// Decides whether all silos can follow a plan. Safety does not depend on it: a silo that lacks a database cannot write to the old owner
/// of a slot. But it would fail the requests for that slot.
/// </summary>
internal sealed class PlanCheck(
    StoreAdministration store,
    SiloCalls<IStoreIdService> calls,
    IClusterMembershipService membership,
    ISiloMetadataCache metadata)
{
    // A silo has a second for each attempt, which a busy one can miss.
    private const int Attempts = 3;

    internal async Task<Refusal?> FindObstacleAsync(string target, CancellationToken cancellationToken)
    {
        // The store has the better reason.
        if (!store.Growth.CanGrow) return null;

        var asking = membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status is SiloStatus.Active or SiloStatus.ShuttingDown)
            .OrderBy(member => member.SiloAddress)
            .Select(member => AskAsync(member, cancellationToken))
            .ToList();
        var status = await store.DescribeAsync(cancellationToken);
        return FindObstacle(target, status.Databases, await Task.WhenAll(asking));
    }

    internal static Refusal? FindObstacle(string target, IReadOnlyList<DatabaseStatus> databases, IReadOnlyList<SiloDatabases> silos)
    {
        if (silos.FirstOrDefault(silo => silo.OpenIds is null) is { } silent)
        {
            return Refuse($"The silo {silent.Name} does not answer.", "Repeat the request when it does, or when it has left the cluster.");
        }

        if (!silos.Any(silo => silo.Has(target)) && !databases.Any(database => database.Id == target)) return NotFound(target, databases);

        var members = databases.Where(database => database.Role is DatabaseRole.Member or DatabaseRole.Drained);
        foreach (var id in members.Select(member => member.Id).Where(id => id.Length > 0).Prepend(target))
        {
            if (silos.Where(silo => !silo.Has(id)).Select(silo => silo.Name).ToList() is not [var first, .. var others]) continue;
            var who = others.Count == 0 ? $"The silo {first} has" : $"The silo {first} and {others.Count} more have";
            return Refuse(
                $"{who} not opened the database '{id}'.",
                "Add its address to the settings of every silo, and restart them. If it is there, check that they can reach it.");
        }

        return null;
    }

    private async Task<SiloDatabases> AskAsync(ClusterMember member, CancellationToken cancellationToken)
    {
        var silo = SiloMetadataItems.Describe(member, metadata.GetSiloMetadata(member.SiloAddress));
        var name = silo.Host is null ? silo.Address : $"{silo.Address} on {silo.Host}";
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var asked = await calls.AskAsync([member.SiloAddress], service => service.ListOpenAsync(), cancellationToken);
            if (asked.Answers is [var ids]) return new SiloDatabases(name, ids);
        }

        return new SiloDatabases(name, OpenIds: null);
    }

    private static Refusal NotFound(string target, IReadOnlyList<DatabaseStatus> databases)
    {
        var known = string.Join(", ", databases.Where(database => database.Id.Length > 0).Select(database => $"'{database.Id}'"));
        return new Refusal(
            ActorsErrorCode.NotFound,
            $"No silo has a database '{target}'. The ids are {known}. A new database gets its id when a silo starts with its address "
            + "and reaches it.");
    }

    private static Refusal Refuse(string obstacle, string advice)
        => new(ActorsErrorCode.StoreChangeRefused, $"{obstacle} Nothing was changed. {advice}");
}

/// <summary>The databases that a silo has opened. <paramref name="OpenIds"/> is null if it did not answer.</summary>
internal sealed record SiloDatabases(string Name, IReadOnlyList<string>? OpenIds)
{
    internal bool Has(string id) => OpenIds?.Contains(id) == true;
}
