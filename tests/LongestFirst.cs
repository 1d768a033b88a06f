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

    /// <summary>The collection of a long class that should not start with the others. Short classes fill its waits.</summary>
    internal const string Late = "Late";

    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(IReadOnlyCollection<TCollection> testCollections)
        where TCollection : ITestCollection
    {
        var shuffled = DefaultTestCollectionOrderer.Instance.OrderTestCollections(testCollections);
        var late = shuffled.Where(collection => collection.TestCollectionDisplayName == Late).ToList();
        var ordered = shuffled.Except(late).OrderByDescending(collection => IsLong(collection)).ToList();
        ordered.InsertRange(ordered.Count * 2 / 3, late);
        return ordered;
    }

    private static bool IsLong(ITestCollection collection)
        => collection.TestCollectionDisplayName.StartsWith(Mark, StringComparison.Ordinal);
}
