using System.Collections.Immutable;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Tests.Contracts;

/// <summary>Which changes of a state's type stop a start.</summary>
public sealed class StateFormTests
{
    [Theory]
    [InlineData(typeof(Added))]
    [InlineData(typeof(Declared))]
    [InlineData(typeof(Replaced))]
    public void An_added_and_a_declared_member_are_allowed(Type item) => Assert.Empty(Explain(item));

    [Theory]
    [InlineData(typeof(Renamed), "put [WasNamed(\"note\")] on Remark")]
    [InlineData(typeof(Shortened), "put [RemovedMember(\"note\")] on Shortened")]
    [InlineData(typeof(Computed), "'note' of Computed was stored, and is now computed")]
    public void A_renamed_removed_or_computed_member_is_found_at_any_depth(Type item, string expected)
        => Assert.Contains(expected, Assert.Single(Explain(item)), StringComparison.Ordinal);

    [Fact]
    public void A_form_depends_on_names_and_declarations_but_not_on_their_order()
    {
        Assert.Equal(StateForm.Of(typeof(Item)).Hash, StateForm.Of(typeof(Reordered)).Hash);
        Assert.NotEqual(StateForm.Of(typeof(Declared)).Hash, StateForm.Of(typeof(Renamed)).Hash);
        Assert.NotEqual(StateForm.Of(typeof(Shortened)).Hash, StateForm.Of(typeof(Computed)).Hash);
    }

    private static List<string> Explain(Type item)
        => StateJson.Read<StateForm>(StateJson.Write(StateForm.Of(typeof(Tree<Item>)))).Explain(typeof(Tree<>).MakeGenericType(item));

    internal sealed record Tree<T>(ImmutableDictionary<string, T[]> Items, Tree<T>? Next);

    internal sealed record Item(int Count, string Note);

    internal sealed record Reordered(string Note, long Count);

    internal sealed record Added(int Count, string Note, int Size = 1);

    internal sealed record Shortened(int Count);

    internal sealed record Declared(int Count, [WasNamed("note")] string Remark);

    [RemovedMember("note")]
    internal sealed record Replaced(int Count, int Size = 1);

    internal sealed record Renamed(int Count, string Remark);

    internal sealed record Computed(int Count)
    {
        public string Note => $"{Count}";
    }
}
