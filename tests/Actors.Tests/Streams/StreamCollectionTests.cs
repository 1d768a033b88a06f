using System.Collections;
using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Streams;

namespace Actors.Tests.Streams;

/// <summary>JSON keeps only the items of a collection. A collection is accepted if a grain misses nothing else.</summary>
public sealed class StreamCollectionTests
{
    private static readonly StringComparer IgnoreCase = StringComparer.OrdinalIgnoreCase;

    private static readonly Dictionary<string, object> Unharmed = new()
    {
        ["beside: a total with its default"] = Hold(new NumberedPage { 1 }),
        ["beside: a wrapper of items"] = Hold<IEnumerable<int>>(new Wrapper([1, 2])),
        ["comparer: a set as a sequence"] = Hold<IEnumerable<string>>(Tags()),
        ["comparer: a set as a read-only collection"] = Hold<IReadOnlyCollection<string>>(Tags()),
        ["comparer: the default one"] = Hold<ICollection<string>>(new HashSet<string> { "a" }),
        ["sequence: an iterator"] = Hold(CountTo(3)),
        ["sequence: bytes as a list"] = Hold<IReadOnlyList<byte>>(new byte[] { 1, 2 }),
        ["sequence: a string"] = Hold<IEnumerable<char>>("ab"),
        ["sequence: a JSON array"] = Hold<IList<JsonNode?>>(new JsonArray(1, 2)),
        ["sequence: new values each time"] = Hold(NewIds()),
        ["sequence: new values in a set"] = Hold(ImmutableHashSet.Create(Hold(NewIds()), Hold(NewIds()))),
        ["sequence: new values in a sequence"] = Hold(Enumerable.Range(0, 2).Select(_ => Hold(NewIds()))),
        ["sequence: a secret"] = new Secrets(NewIds()),
        ["order: items with other JSON each time"] = Hold(ImmutableHashSet.Create(new Restless(1), new Restless(2))),
    };

    private static readonly Dictionary<string, (object Item, string Advice)> Harmed = new()
    {
        ["beside: a field with an id"] = (Hold(new NumberedPage { Total = 7 }), "of NumberedPage"),
        ["beside: a field with an id, as a sequence"] = (Hold<IEnumerable<int>>(new NumberedPage { Total = 7 }), "NumberedPage"),
        ["beside: a field behind a method"] = (Hold(new MarkedPage().Mark()), "'_mark' of MarkedPage"),
        ["beside: a wrapper's total"] = (Hold<IEnumerable<int>>(new TotalWrapper([1], 7)), "TotalWrapper"),
        ["beside: a property with another name than its field"] = (Hold<IEnumerable<int>>(new NotedWrapper { Note = "a" }), "NotedWrapper"),
        ["comparer: a set"] = (Hold<ICollection<string>>(Tags()), "comparer"),
        ["comparer: a set in a list"] = (Hold<List<ICollection<string>>>([Tags()]), "comparer"),
        ["comparer: a set in a dictionary"] = (Hold(new Dictionary<int, ICollection<string>> { [1] = Tags() }), "comparer"),
        ["comparer: keys"] = (Hold<ICollection<string>>(new Dictionary<string, int>(IgnoreCase) { ["a"] = 1 }.Keys), "comparer"),
        ["sequence: a field of an item"] = (Hold(CountTo(2).Select(_ => new WithField { Amount = 5 })), "'Amount' of WithField"),
        ["order: a field of an item"] = (Hold(ImmutableHashSet.Create(new WithField { Amount = 5 })), "'Amount' of WithField"),
    };

    public static TheoryData<string> UnharmedValues => [.. Unharmed.Keys];

    public static TheoryData<string> HarmedValues => [.. Harmed.Keys];

    [Theory]
    [MemberData(nameof(UnharmedValues))]
    public void A_collection_that_JSON_restores_is_accepted(string value)
        => Assert.Null(Record.Exception(() => EventData.Of(Unharmed[value])));

    [Theory]
    [MemberData(nameof(HarmedValues))]
    public void A_collection_that_JSON_changes_is_refused(string value)
    {
        var (item, advice) = Harmed[value];
        var refused = Assert.Throws<ArgumentException>(() => EventData.Of(item));
        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_sequence_is_enumerated_once()
    {
        var calls = 0;
        var data = EventData.Of<object>(Hold(Enumerable.Range(0, 2).Select(_ => ++calls)));
        Assert.Equal(("""{"value":[1,2]}""", 2), (data.Json, calls));
    }

    [Fact]
    public void An_item_of_a_set_is_not_compared_with_all_others()
    {
        var items = Enumerable.Range(0, 500).Select(number => new Counted { Number = number }).ToImmutableHashSet();
        EventData.Of<object>(Hold(items));
        Assert.InRange(items.Sum(item => item.Reads), items.Count, 5 * items.Count);
    }

    private static Holder<T> Hold<T>(T value) => new(value);

    private static HashSet<string> Tags() => new(IgnoreCase) { "a" };

    private static IEnumerable<Guid> NewIds() => Enumerable.Range(0, 2).Select(_ => Guid.NewGuid());

    private static IEnumerable<int> CountTo(int count)
    {
        for (var number = 0; number < count; number++) yield return number;
    }

    internal sealed record Holder<T>(T Value);

    internal sealed record Secrets([Secret] IEnumerable<Guid> Keys);

    internal sealed record Restless(int Number)
    {
        public string Label => $"{Number}/{Guid.NewGuid()}";
    }

    [GenerateSerializer, Alias("tests.numbered-page")]
    internal sealed class NumberedPage : List<int>
    {
        [Id(0)]
        private int _total;

        public int Total { get => _total; set => _total = value; }
    }

    internal sealed class MarkedPage : List<int>
    {
        private int _mark;

        internal MarkedPage Mark()
        {
            _mark++;
            return this;
        }
    }

    internal class Wrapper(List<int> items) : IReadOnlyCollection<int>
    {
        private readonly int _count = items.Count;

        public int Count => _count;

        public IReadOnlyList<int> Items => items;

        public IEnumerator<int> GetEnumerator() => items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    internal sealed class TotalWrapper(List<int> numbers, int total) : Wrapper(numbers)
    {
        public int Total => total;
    }

    internal sealed class NotedWrapper() : Wrapper([])
    {
        private string? _text;

        public string? Note { get => _text; set => _text = value?.Trim(); }
    }

    internal sealed class Counted
    {
        // Fields are compared first. This one must not tell the items apart before the getter counts the comparison.
        [JsonIgnore]
        private int _number;

        [JsonIgnore]
        public int Reads { get; private set; }

        public int Number
        {
            get
            {
                Reads++;
                return _number;
            }

            set => _number = value;
        }
    }
}
