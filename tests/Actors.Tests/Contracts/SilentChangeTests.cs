using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Entities;

namespace Actors.Tests.Contracts;

/// <summary>Changes of a state's type after which the serializer still reads the stored text.</summary>
public sealed class SilentChangeTests
{
    private const JsonIgnoreCondition IfSet = JsonIgnoreCondition.WhenWritingDefault;

    [Theory]
    [InlineData("""{"rate":1.234567890123456789}""", "'rate' of Order has a number that Double cannot hold exactly")]
    [InlineData("""{"rate":9007199254740993}""", "'rate' of Order has a number that Double")]
    [InlineData("""{"weights":[0.5,0.123456789012,0.987654321098]}""", "'weights' of Order has a number that Single")]
    [InlineData("""{"price":{"$actors-secret":1e-40}}""", "'price' of Order has a number that Decimal")]
    [InlineData("""{"tags":["a","b","a"]}""", "'tags' of Order has items that its set counts as repeated")]
    [InlineData("""{"codes":["a","A"]}""", "'codes' of Order has keys that its comparer counts as equal")]
    [InlineData("""{"counts":{"a":1,"A":1}}""", "'counts' of Order has keys that its comparer counts as equal")]
    public void What_the_next_write_would_round_or_drop_is_refused(string stored, string expected)
    {
        var refusal = EntityValue.Parse(stored).Validate<Order>();

        Assert.Equal(ActorsErrorCode.StateUnreadable, refusal?.Code);
        Assert.Contains(expected, refusal!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_ignored_member_in_a_list_is_refused()
    {
        var error = EntityValue.Parse("""{"parts":[{"note":"n"}]}""").Validate<Order>();

        Assert.Contains("'$.parts[0]' has 'note'", error?.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"rate":0.10}""", """{"rate":0.1}""")]
    [InlineData("""{"rate":1E+300, "weights":[0.1,3]}""", """{"rate":1E+300,"weights":[0.1,3]}""")]
    [InlineData("""{"price":{"$actors-secret":1.5e3}}""", """{"price":{"$actors-secret":1500}}""")]
    [InlineData("""{"tags":["b","a"]}""", """{"tags":["a","b"]}""")]
    [InlineData("""{"levels":["silver","basic"]}""", """{"levels":["basic"]}""")]
    [InlineData("""{"codes":["a"],"counts":{"a":1}}""", """{"codes":["a"],"counts":{"a":1}}""")]
    [InlineData("""{"note":"n"}""", """{"note":"n"}""")]
    [InlineData("""{"cache":"c"}""", "{}")]
    public void What_fits_is_read_and_an_ignored_member_is_kept_unless_it_is_declared_as_removed(string stored, string expected)
    {
        var value = EntityValue.Parse(stored);

        Assert.Equal(expected, EntityValue.Of(value.As<Order>(), value).Json);
    }

    [Theory]
    [InlineData("""{"gross":4,"net":2,"age":7}""")]
    [InlineData("""{"net":2,"gross":5}""")]
    [InlineData("""{"net":2,"gross":4,"added":1}""")]
    public void A_changed_formula_and_a_member_of_a_newer_build_are_read(string stored)
        => Assert.Null(EntityValue.Parse(stored).Validate<Bill>());

    internal enum Level
    {
        [WasNamed("silver")] Basic,
    }

    [RemovedMember("age")]
    internal sealed record Bill(int Net)
    {
        public int Gross => 2 * Net;

        public int Age => Net;

        [JsonIgnore(Condition = IfSet)] public string? Remark { get; init; }
    }

    [RemovedMember("cache")]
    internal sealed record Order
    {
        [JsonIgnore(Condition = IfSet)] public double? Rate { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableList<float>? Weights { get; init; }

        [JsonIgnore(Condition = IfSet), Secret] public decimal? Price { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableSortedSet<string>? Tags { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableHashSet<Level>? Levels { get; init; }

        [JsonIgnore(Condition = IfSet)]
        public ImmutableHashSet<string>? Codes { get; init => field = value?.WithComparer(StringComparer.OrdinalIgnoreCase); }

        [JsonIgnore(Condition = IfSet)]
        public ImmutableDictionary<string, int>? Counts { get; init => field = value?.WithComparers(StringComparer.OrdinalIgnoreCase); }

        [JsonIgnore(Condition = IfSet)] public ImmutableList<Order>? Parts { get; init; }

        [JsonIgnore] public string? Note { get; init; }

        [JsonIgnore] public string? Cache { get; init; }
    }
}
