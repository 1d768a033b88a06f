using System.Globalization;
using System.Text.Json.Nodes;
using static Actors.Cli.Store.StoreHealth;

namespace Actors.Cli.Store;

/// <summary>Says what the sizes, the disk and the transactions of a database mean.</summary>
internal static class UsageHealth
{
    internal static readonly string[] Tables = ["records", "receipts", "events"];

    // The alerts ActorsStoreDiskLow and ActorsTransactionOld, and the console, use the same limits.
    private const long FreeBytesMin = 256L << 20;
    private static readonly TimeSpan TransactionAgeMax = TimeSpan.FromMinutes(15);

    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB"];

    internal static IEnumerable<Finding> Examine(JsonNode database)
    {
        var name = $"The database '{database["id"]}'";
        if (database["writeFault"] is { } fault)
        {
            yield return new Finding(Alert.StoreUnwritable, $"{name} cannot be written.", $"{fault}");
        }
        else if (database["freeBytes"]?.GetValue<long>() is { } free and < FreeBytesMin)
        {
            yield return new Finding(Alert.StoreDiskLow, $"{name} has only {BytesText(free)} left on its disk.", "Free some space.");
        }

        var age = TimeSpan.FromSeconds(database["oldestTransactionSeconds"]?.GetValue<long>() ?? 0);
        if (age > TransactionAgeMax)
        {
            yield return new Finding(
                Alert.TransactionOld,
                $"{name} has a transaction that has been open for {age.TotalMinutes:0} minutes, which makes writes slower.",
                "Unless it is a backup, find it in pg_stat_activity or pg_prepared_xacts, and end it.");
        }

        if (database["sizes"] is not { } sizes) yield break;
        var parts = Tables.Select(table => $"{BytesText(sizes[table]!["bytes"]!.GetValue<long>())} of {table}");
        yield return new Finding(Alert: null, $"{name} has about {string.Join(", ", parts)}.", Advice: null);
    }

    internal static string BytesText(long bytes)
    {
        var unit = Math.Min((int)Math.Log(Math.Max(bytes, 1), 1024), Units.Length - 1);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, unit):0.#} {Units[unit]}");
    }
}
