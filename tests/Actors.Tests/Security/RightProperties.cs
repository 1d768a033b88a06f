using Actors.Security;
using Actors.Tests.Input;

namespace Actors.Tests.Security;

/// <summary>The parser of rights, with random texts.</summary>
public sealed class RightProperties
{
    private static readonly string[] Starts =
        ["", "locks:", "locks:write:", "locks:see:", "*:read:", "*:write:", "sagas:start:", "signals:write:"];
    private static readonly string[] Pieces = ["a", "b", ".", "*", "/", ":", "see", " ", "\n", "ü", "\uD83D"];

    private static IEnumerable<string> Texts
        => Starts.SelectMany((start, seed) => RandomText.From(Pieces, seed, count: 1000).Select(rest => start + rest));

    [Fact]
    public void Any_text_is_refused_with_a_cause_or_is_read_back_from_its_stored_form()
    {
        foreach (var text in Texts)
        {
            var right = Right.TryParse(text, out var fault);
            Assert.True((right is null) == (fault is not null), text);
            if (right is not null) Assert.Equal(right, Right.Parse(right.ToString()));
        }
    }

    /// <summary>A token is created with rights that those of its creator cover, so a chain of tokens must gain nothing.</summary>
    [Fact]
    public void Covering_is_reflexive_and_transitive()
    {
        var rights = Texts.Select(text => Right.TryParse(text, out _)).OfType<Right>()
            .Where(right => right.Pattern.Length <= 3).Distinct().ToList();
        Assert.True(rights.Count > 100);
        var covered = rights.ToDictionary(right => right, right => rights.Where(right.Covers).ToHashSet());
        foreach (var right in rights)
        {
            Assert.Contains(right, covered[right]);
            Assert.All(covered[right], narrower => Assert.Subset(covered[right], covered[narrower]));
        }
    }
}
