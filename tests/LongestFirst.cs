using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(Actors.LongestFirst))]

namespace Actors;

/// <summary>
/// Starts a suite with the classes that take longest. The tests of a class take turns, so one that started late would run alone
/// at the end. The order of the others stays random.
/// </summary>
internal sealed class LongestFirst : ITestCollectionOrderer
{
    /// <summary>Begins the name of such a class's collection.</summary>
    internal const string Mark = "Long: ";

    /// <summary>The collection of a class that would only wait for a long class.</summary>
    internal const string Last = "Last";

    /// <summary>
    /// The collection of a class that would run out of time beside the long ones. The last 5% of the collections start after it, and use
    /// the processor while it waits.
    /// </summary>
    internal const string Late = "Late";

    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(IReadOnlyCollection<TCollection> testCollections)
        where TCollection : ITestCollection
    {
        var shuffled = DefaultTestCollectionOrderer.Instance.OrderTestCollections(testCollections);
        var late = shuffled.Where(collection => collection.TestCollectionDisplayName == Late).ToList();
        var ordered = shuffled.Except(late).OrderBy(collection => RankOf(collection.TestCollectionDisplayName)).ToList();
        ordered.InsertRange(ordered.Count - (ordered.Count / 20), late);
        return ordered;
    }

    private static int RankOf(string collection)
    {
        if (collection == Last) return 1;
        return collection.StartsWith(Mark, StringComparison.Ordinal) ? -1 : 0;
    }
}
