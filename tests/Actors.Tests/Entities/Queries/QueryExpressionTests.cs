using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Linq.Expressions;
using Actors.Entities.Queries;

namespace Actors.Tests.Entities.Queries;

/// <summary>The text that a lambda becomes, however the compiler binds it.</summary>
public sealed class QueryExpressionTests
{
    [Fact]
    public void Every_collection_becomes_a_list()
    {
        string[] array = ["a", "b", "a"];
        var (list, sequence) = (array.ToList(), array.Select(city => city));
        IReadOnlySet<string> set = new HashSet<string>(array, StringComparer.Ordinal);

        AssertText(
            """City in ("a", "b")""",
            task => array.Contains(task.City),
            task => array.Contains(task.City, StringComparer.Ordinal),
            task => list.Contains(task.City!),
            task => sequence.Contains(task.City),
            task => set.Contains(task.City!),
            task => array.ToImmutableArray().Contains(task.City!),
            task => array.ToFrozenSet(null).Contains(task.City!),
            task => new SortedSet<string>(array).Contains(task.City!),
            task => new[] { "a", "b" }.Contains(task.City),
            task => new List<string?> { "a", "b" }.Contains(task.City),
            task => task.City == "a" || "b" == task.City || list.Contains(task.City!));
        AssertText("""City not in ("a", "b")""", task => !array.Contains(task.City), task => !(task.City == "a" || task.City == "b"));
        AssertText("""Kind in ("rock", null)""", task => new Genre?[] { Genre.Rock, null }.Contains(task.Kind));
        AssertText("""Size in ("1", "2")""", task => new long[] { 1, 2 }.Contains(task.Size));
    }

    [Fact]
    public void Every_test_for_null_becomes_a_comparison()
    {
        AssertText("Kind != null", task => task.Kind != null, task => null != task.Kind, task => task.Kind.HasValue);
        AssertText("Kind != null", task => !(task.Kind == null), task => task.Kind is Genre);
        AssertText("Kind = null", task => task.Kind == null, task => !task.Kind.HasValue, task => !(task.Kind != null));
        AssertText("Kind = null", task => task.Kind.HasValue == false, task => task.Kind.HasValue != true);
        AssertText("Kind != null", task => task.Kind.HasValue == true);
        AssertText("""City not in (null, "")""", task => !string.IsNullOrEmpty(task.City));
    }

    [Fact]
    public void A_collection_that_compares_in_another_way_than_the_index_is_refused()
    {
        var set = new HashSet<string?>(StringComparer.OrdinalIgnoreCase) { "a" };
        var keys = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["a"] = 1 }.Keys;
        var byParity = new HashSet<int>(EqualityComparer<int>.Create((x, y) => x % 2 == y % 2, x => x % 2)) { 1 };

        AssertRefused(
            "comparer",
            task => set.Contains(task.City),
            task => keys.Contains(task.City!),
            task => byParity.Contains(task.Size),
            task => new[] { "a" }.Contains(task.City, StringComparer.OrdinalIgnoreCase));
    }

    [Fact]
    public void A_list_that_is_null_or_too_long_is_refused_without_reading_all_of_it()
    {
        List<int>? missing = null;
        var task = Expression.Parameter(typeof(TaskState));
        var chain = Enumerable.Range(0, 50_000)
            .Select(size => Expression.Equal(Expression.Property(task, nameof(TaskState.Size)), Expression.Constant(size)))
            .Aggregate(Expression.OrElse);

        AssertRefused("is null", task => missing!.Contains(task.Size));
        AssertRefused(
            "at most 100 values",
            task => Enumerable.InfiniteSequence(0, 1).Contains(task.Size),
            Expression.Lambda<Func<TaskState, bool>>(chain, task));
    }

    private static void AssertText(string text, params Expression<Func<TaskState, bool>>[] conditions)
        => Assert.All(conditions, condition => Assert.Equal(text, QueryExpressions.WriteCondition(condition)));

    private static void AssertRefused(string reason, params Expression<Func<TaskState, bool>>[] conditions)
    {
        foreach (var condition in conditions)
        {
            var refused = Assert.Throws<ArgumentException>(() => QueryExpressions.WriteCondition(condition));
            Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        }
    }

    // The grammar of 0.3.0, which answers any other text with invalid-query.
    private sealed record TaskState(string? City, Genre? Kind, int Size, bool IsDone);
}
