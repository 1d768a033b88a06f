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

    /// <summary>The collection of a class that would only wait for a long class, or run out of time beside one.</summary>
    internal const string Last = "Last";

    /// <summary>The collection of classes that keep one core busy. They use the processor while the last one waits.</summary>
    internal const string BesideLast = "Beside the last";

    /// <summary>The same for a second core.</summary>
    internal const string AlsoBesideLast = "Also beside the last";

    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(IReadOnlyCollection<TCollection> testCollections)
        where TCollection : ITestCollection
    {
        var shuffled = DefaultTestCollectionOrderer.Instance.OrderTestCollections(testCollections);
        return [.. shuffled.OrderBy(collection => RankOf(collection.TestCollectionDisplayName))];
    }

    private static int RankOf(string collection)
    {
        if (collection == Last) return 1;
        if (collection is BesideLast or AlsoBesideLast) return 2;
        return collection.StartsWith(Mark, StringComparison.Ordinal) ? -1 : 0;
    }
}
