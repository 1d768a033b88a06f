namespace Actors.Cluster;

/// <summary>The choices that matter in production.</summary>
/// <param name="Storage">'postgres', 'sqlite', 'memory', or 'custom' for an application's own driver.</param>
/// <param name="HasMembershipTable">Whether the silos share a membership table. False for a single node.</param>
/// <param name="Silos">The active silos.</param>
/// <param name="LacksVolume">Whether the store is a file in a container, and not on a persistent volume.</param>
/// <param name="StandsBy">Whether this node runs no background work, because another single node uses the store.</param>
internal sealed record SetupBody(
    string Storage, bool HasMembershipTable, IReadOnlyList<SiloSetupBody> Silos, bool LacksVolume = false, bool StandsBy = false)
{
    internal static SetupBody From(SetupDescription setup)
        => new(setup.Storage, setup.HasMembershipTable, [.. setup.Silos.Select(SiloSetupBody.From)], setup.LacksVolume, setup.StandsBy);
}

/// <summary>The settings of a silo. They are null if it has only just joined.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Host">The name of its machine; null if unknown.</param>
/// <param name="HasExpectedId">Whether Actors:Storage:ExpectedId is set.</param>
/// <param name="HasSecretKeys">Whether Actors:Storage:SecretKeys has a key.</param>
internal sealed record SiloSetupBody(string Address, string? Host = null, bool? HasExpectedId = null, bool? HasSecretKeys = null)
{
    internal static SiloSetupBody From(SiloSetupDescription silo)
        => new(silo.Address, silo.Host, silo.HasExpectedId, silo.HasSecretKeys);
}
