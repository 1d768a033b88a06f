using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Actors.Tests.Streams;

/// <summary>A value is accepted if JSON restores it, whatever other values its type can have.</summary>
public sealed class StreamValueTests(BothProviders providers) : IClassFixture<BothProviders>
{
    private static readonly StringComparer IgnoreCase = StringComparer.OrdinalIgnoreCase;

    private static readonly Dictionary<string, object> Unharmed = new()
    {
        ["a property computed in the constructor"] = new Computed("a"),
        ["a field with its default"] = new WithField(),
        ["an object that is null"] = new Bag(),
        ["an object that is JSON"] = new Bag { Any = JsonSerializer.SerializeToElement(new { A = 1 }) },
        ["a base that is not derived"] = new WithPet(new Animal("Rex")),
        ["an array behind an interface"] = new Bag { Items = new[] { "a", "b" } },
        ["a query"] = new Bag { Items = Enumerable.Range(0, 3).Select(number => $"{number}") },
        ["an ordinal comparer"] = new Bag { Map = new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 } },
        ["a concurrent dictionary"] = new Bag { Shared = new(Enumerable.Range(0, 500).ToDictionary(number => $"{number}")) },
        ["a populated dictionary"] = new Populated { Map = { ["a"] = 1 } },
        ["caches and locks"] = new Cached { Name = "a" }.Warm(),
        ["a cache that Orleans omits"] = new HashedOnce { Name = "a" }.Warm(),
        ["an ignored member"] = new Bag { Ignored = 5 },
        ["a converter"] = new Bag { Day = new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc) },
        ["one object twice"] = Twice(new Visit("/a")),
        ["values of the framework"] = new Scalars(
            DateTime.Now, DateTimeOffset.Now, 1.10m, 0.1f, new Uri("a/b", UriKind.Relative), [1, 2],
            new JsonObject { ["a"] = 1 }, [3], "s"),
    };

    private static readonly Dictionary<string, (object Item, string Advice)> Harmed = new()
    {
        ["a dictionary's comparer"] = (new Bag { Map = new Dictionary<string, int>(IgnoreCase) { ["a"] = 1 } }, "comparer"),
        ["a wrapped comparer"] = (new Bag { Map = new Dictionary<string, int>(IgnoreCase).AsReadOnly() }, "comparer"),
        ["an immutable dictionary's comparer"] = (new Bag { Map = ImmutableDictionary.Create<string, int>(IgnoreCase) }, "comparer"),
        ["a set's comparer"] = (new Bag { Set = new HashSet<string>(IgnoreCase) { "a" } }, "comparer"),
        ["a sorted set's comparer"] = (new Bag { Sorted = new(StringComparer.Ordinal) { "a" } }, "comparer"),
        ["an object"] = (new Bag { Any = 5 }, "'Any' of Bag"),
        ["a stack"] = (new Bag { Stack = new([1, 2]) }, "'Stack' of Bag"),
        ["a tuple"] = (new Bag { Pair = (1, 2) }, "'Pair' of Bag"),
        ["a default that is not written"] = (new Bag { Retries = 0 }, "'Retries' of Bag"),
        ["half a character"] = (new Visit("\ud83d"), "'Url' of Visit"),
        ["a member of a collection"] = (new Bag { Items = new Page { Number = 2 } }, "'Items' of Bag"),
        ["a derived value in a dictionary"] = (new Bag { Pets = new() { ["a"] = new Dog("Rex", 5) } }, "[JsonDerivedType]"),
        ["a property that is new each time"] = (new Stamped(), "'Id' of Stamped"),
        ["a private field"] = (new Counter().Add(), "'_count' of Counter"),
        ["no constructor for JSON"] = (new OpaqueVisit(1), "constructor"),
    };

    private static readonly Dictionary<string, object> Unstorable = new()
    {
        ["NaN"] = new Box<double>(double.NaN),
        ["infinity"] = new Box<float>(float.PositiveInfinity),
        ["an enum value without a name"] = new Box<DayOfWeek>((DayOfWeek)64),
        ["a default array"] = new Box<ImmutableArray<int>>(default),
        ["an exception"] = new Box<Exception>(new InvalidOperationException("a")),
    };

    public static TheoryData<string> UnstorableValues => [.. Unstorable.Keys];

    public static TheoryData<string> UnharmedValues => [.. Unharmed.Keys];

    public static TheoryData<string> HarmedValues => [.. Harmed.Keys];

    [Theory]
    [MemberData(nameof(UnharmedValues))]
    public async Task A_value_that_JSON_restores_arrives(string value)
    {
        var key = ParityStreams.NewKey<object>();
        await providers.Host.PublishAsync(key, Unharmed[value]);
        Assert.IsType(Unharmed[value].GetType(), (await providers.Host.FirstAsync(key)).Item);
    }

    [Theory]
    [MemberData(nameof(HarmedValues))]
    public async Task A_value_that_JSON_changes_is_refused(string value)
    {
        var (item, advice) = Harmed[value];
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => providers.Host.PublishAsync(ParityStreams.NewKey<object>(), item));
        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(UnstorableValues))]
    public Task A_value_that_JSON_cannot_hold_is_refused(string value)
        => Assert.ThrowsAnyAsync<Exception>(() => providers.Host.PublishAsync(ParityStreams.NewKey<object>(), Unstorable[value]));

    [Fact]
    public async Task A_comparer_is_refused_in_a_type_that_is_otherwise_restored()
    {
        var tags = new Tagged(new HashSet<string>(IgnoreCase) { "a" });
        await Assert.ThrowsAsync<ArgumentException>(() => providers.Host.PublishAsync(ParityStreams.NewKey<object>(), tags));
    }

    private static Bag Twice(Visit visit) => new() { Visits = [visit, visit] };

    internal sealed record Box<T>(T Value);

    internal sealed record Tagged(HashSet<string> Tags);

    internal sealed record Scalars(
        DateTime At, DateTimeOffset Offset, decimal Price, float Share, Uri Link, byte[] Bytes, JsonNode Node,
        ImmutableArray<int> Numbers, [Secret] string Password);

    internal sealed record Bag
    {
        public object? Any { get; init; }

        public IEnumerable<string>? Items { get; init; }

        public IReadOnlyDictionary<string, int>? Map { get; init; }

        public ConcurrentDictionary<string, int>? Shared { get; init; }

        public Dictionary<string, Animal>? Pets { get; init; }

        public ISet<string>? Set { get; init; }

        public SortedSet<string>? Sorted { get; init; }

        public Stack<int>? Stack { get; init; }

        public List<Visit>? Visits { get; init; }

        public (int, int) Pair { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Retries { get; init; } = 3;

        [JsonIgnore]
        public int Ignored { get; init; }

        [JsonConverter(typeof(DayConverter))]
        public DateTime Day { get; init; }
    }

    internal sealed class DayConverter : JsonConverter<DateTime>
    {
        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetDateTime();

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options)
            => writer.WriteStringValue(value.Date);
    }

    internal sealed record Computed(string Name)
    {
        public string Upper { get; } = Name.ToUpperInvariant();
    }

    internal sealed class Populated
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public Dictionary<string, int> Map { get; } = new(IgnoreCase);
    }

    internal sealed class Cached
    {
        private readonly Lock _gate = new();
        private readonly Lazy<int> _length;
        private string? _upper;
        private string? _twice;

        public Cached() => _length = new(() => Name.Length);

        public string Name { get; init; } = "";

        public string Upper => _upper ??= Name.ToUpperInvariant();

        [JsonIgnore]
        public string Twice => _twice ??= Name + Name;

        internal Cached Warm()
        {
            lock (_gate) _ = (Twice, _length.Value);
            return this;
        }
    }

#pragma warning disable ORLEANS0004 // Users can leave a field out by giving it no id.
    [GenerateSerializer, Alias("tests.hashed-once")]
#pragma warning restore ORLEANS0004
    internal sealed class HashedOnce
    {
        private int? _hash;

        [Id(0)]
        public string Name { get; init; } = "";

        internal HashedOnce Warm()
        {
            _hash ??= Name.Length;
            return this;
        }
    }

    internal sealed class Page : List<string>
    {
        public int Number { get; init; }
    }

    internal sealed class Stamped
    {
        public Guid Id { get; } = Guid.NewGuid();
    }

    internal sealed class Counter
    {
        private int _count;

        public int Count => _count;

        internal Counter Add()
        {
            _count++;
            return this;
        }
    }
}
