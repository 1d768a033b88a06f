using System.Globalization;

namespace Actors.Benchmarks.Clusters;

/// <summary>What the silos of a cluster have counted together. Unlike times, these hardly depend on the machine.</summary>
/// <param name="Commits">Transactions that write.</param>
/// <param name="Messages">Requests and responses that one silo has serialized and sent to another.</param>
/// <param name="WorkItems">Work items of the thread pools.</param>
/// <param name="Compilations">Compiled methods.</param>
internal readonly record struct SiloCounts(double Commits, double Messages, double WorkItems, double Compilations)
{
    public static SiloCounts operator -(SiloCounts after, SiloCounts before) => new(
        after.Commits - before.Commits,
        after.Messages - before.Messages,
        after.WorkItems - before.WorkItems,
        after.Compilations - before.Compilations);

    /// <param name="lines">The lines of every silo's <c>/metrics</c>.</param>
    internal static SiloCounts Parse(IReadOnlyList<string> lines)
    {
        return new SiloCounts(
            Total("actors_store_batch_size", "_count"),
            Total("orleans_messaging_sent_messages_size", "_count"),
            Total("dotnet_thread_pool_work_item_count"),
            Total("dotnet_jit_compiled_methods"));

        double Total(string metric, string series = "") => lines
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal) && line.Contains(series, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }
}
