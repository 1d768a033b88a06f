namespace Actors.Hosting;

/// <summary>
/// The settings that a front end may get together with the silos, and does not read. Whole sections are enough, because the silos warn of
/// a name that is misspelt in them.
/// </summary>
internal static class SiloSettings
{
    private static readonly string[] Names =
    [
        "Actors:Clustering:SlowSiloTimeout", "Actors:Data", "Actors:Entities", "Actors:Jobs", "Actors:Leaders", "Actors:Locks",
        "Actors:OrleansDashboard", "Actors:Outbound", "Actors:Sagas", "Actors:Sessions", "Actors:Silo", "Actors:Storage", "Actors:Sweeping",
    ];

    internal static bool Contains(string key) => Names.Any(name => $"{key}:".StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase));
}
