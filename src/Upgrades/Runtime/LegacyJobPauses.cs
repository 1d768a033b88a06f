using Actors.Cluster;

namespace Actors.Upgrades;

/// <summary>A silo of 0.6.0 does not know that a class of jobs can be paused, and runs its jobs.</summary>
internal static class LegacyJobPauses
{
    private static readonly Version Ignoring = new(0, 6);

    // A build of this code can have been packed with a lower version.
    private static readonly Version? Own = SiloMetadataItems.ReleaseOf(SiloMetadataItems.Create());

    /// <summary>Names the silos that ignore pauses. Returns null if there are none.</summary>
    internal static string? NameIgnoring(IEnumerable<SiloRelease> silos)
    {
        var older = silos.Where(silo => silo.Release <= Ignoring && silo.Release != Own).OrderBy(silo => silo.Address).ToList();
        return older.Count == 0 ? null : string.Join(", ", older.Select(silo => $"{silo.Address.Endpoint} (release {silo.Release})"));
    }

    /// <summary>Returns the refusal of a pause that some silo would ignore, or null.</summary>
    internal static Refusal? Refuse(IEnumerable<SiloRelease> silos)
    {
        if (NameIgnoring(silos) is not { } names) return null;
        var detail = $"The jobs were not paused, because these silos would still run them: {names}. Finish the upgrade, and try again.";
        return new Refusal(ActorsErrorCode.SagaActionConflict, detail);
    }
}
