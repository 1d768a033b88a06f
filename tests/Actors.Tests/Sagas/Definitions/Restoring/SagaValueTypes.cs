using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Sagas;

#pragma warning disable CA1051, SA1401, CS0649 // Public fields are what is tested.

namespace Actors.Tests.Sagas.Restoring;

// Results and payloads of the kinds that existing services return, and sagas that have them.
internal sealed record Order;

internal sealed class Grant
{
    public long Cents;
}

internal sealed class Note
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Text;
}

internal sealed class Renamed
{
    [WasNamed("cents")]
    public long Amount;
}

internal sealed class Card
{
    public long Cents;

    [Secret]
    public string? Number { get; init; }
}

internal sealed class Appointment
{
    public DateTimeOffset At;
}

internal sealed class Node
{
    public Node? Parent;
}

/// <summary>The field and the property would have the same name in JSON.</summary>
internal sealed class Wrapped
{
#pragma warning disable SA1307, IDE1006
    public long cents;
#pragma warning restore SA1307, IDE1006

    public long Cents { get => cents; set => cents = value; }
}

internal sealed class Settable
{
    public long Cents { get; set; }
}

internal sealed class Guarded
{
    public long Cents { get; private set; }

    [Secret]
    public string? Pin { get; private set; }
}

internal sealed record Invoice(long Net)
{
    public long Gross { get; } = Net * 2;
}

internal sealed record Ticket(long Cents)
{
    public Guid Id { get; } = Guid.NewGuid();
}

/// <summary>The constructor creates a part, which other code fills.</summary>
internal sealed class Whole<TPart>(string id)
    where TPart : new()
{
    public string Id { get; } = id;

    public TPart Part { get; } = new();
}

internal sealed record Dated(int Year)
{
    public DateTimeOffset Start { get; } = new(Year, 1, 1, 0, 0, 0, TimeSpan.Zero);
}

internal sealed class Basket
{
    public List<long> Prices { get; } = [];
}

/// <summary>One property restores a private field, and the other does not.</summary>
internal sealed class HandWritten
{
    private long _cents;
    private string _currency = "";

    public long Cents { get => _cents; private set => _cents = value; }

    public string Currency { get => _currency; set => _currency = value; }
}

/// <summary>Like the aggregate of a domain model, or a Protobuf message with a repeated field.</summary>
internal sealed class Aggregate(string id)
{
    private readonly string _id = id;
    private readonly List<long> _lines = [];

    public string Id => _id;

    public IReadOnlyList<long> Lines => _lines;

    internal Aggregate Add(long cents)
    {
        _lines.Add(cents);
        return this;
    }
}

internal sealed class IgnoredLines
{
    [JsonIgnore]
    private readonly List<long> _lines = [];

    public string Id { get; init; } = "";

    public IReadOnlyList<long> Lines => _lines;
}

internal sealed class Cached
{
    private string? _text;

    public long Cents { get; init; }

    public string Text => _text ??= $"{Cents} cents";
}

internal sealed class Observable
{
    private readonly Lock _gate = new();

    public event Action? Changed;

    public long Cents { get; set; }

    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    public List<long> Lines { get; } = [];

    internal void Change()
    {
        lock (_gate) Changed?.Invoke();
    }
}

internal sealed class Populated<T>
{
    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    public List<T> Lines { get; } = [];
}

[JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
internal sealed class PopulatedPart
{
    public Settable Total { get; } = new();
}

internal sealed class Price
{
    public long Cents;
    public string? Currency;
}

/// <summary>Its field could also be a lock.</summary>
internal sealed class Union
{
    private readonly object _value = 0L;

    public string Id { get; init; } = "";

    public long ToCents() => (long)_value;
}

[JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
internal sealed class Prefilled
{
    public List<long> Lines { get; set; } = [100];
}

internal sealed class Summed
{
    private List<long> _lines = [];

    public string Id { get; init; } = "";

    public long Total() => _lines.Sum();
}

/// <summary>Like a union of several types.</summary>
internal sealed class Boxed
{
    private readonly object? _value;

    public string Id { get; init; } = "";

    public long? Cents => _value as long? ?? 0;
}

internal sealed class WithEvents
{
    private readonly List<object> _events = [];

    public long Cents { get; init; }

    [JsonIgnore]
    public IReadOnlyList<object> Events => _events;
}

internal sealed class Flagged
{
    [JsonIgnore]
    public bool IsDirty;

    public long Cents { get; set; }
}

/// <summary>Like Noda Time's type, it has only private state.</summary>
internal readonly struct Instant(long ticks)
{
    private readonly long _duration = ticks;

    public long ToTicks() => _duration;
}

internal sealed record Estimate(Instant At);

internal sealed record Converted([property: JsonConverter(typeof(InstantConverter))] Instant At);

internal sealed record Offer(string Id, Grant[] Grants);

internal sealed class InstantConverter : JsonConverter<Instant>
{
    public override Instant Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        => new(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, Instant value, JsonSerializerOptions options)
        => writer.WriteNumberValue(value.ToTicks());
}

/// <summary>Has a result that no step reads. Its method returns the service itself.</summary>
[Saga("returns")]
internal sealed class Returns<T> : SagaDefinition<Order>
    where T : notnull
{
    protected override void Build(SagaBuilder<Order> saga)
        => saga.Query(new StepResult<T>("value"), step => step.Do<Func<T>>((make, _, _) => Task.FromResult(make())));
}

[Saga("reads")]
internal sealed class Reads<T> : SagaDefinition<Order>
    where T : notnull
{
    private static readonly StepResult<T> Value = new("value");

    protected override void Build(SagaBuilder<Order> saga) => saga
        .Query(Value, step => step.Do(_ => HttpCommand.Get("https://prices.example/quote")))
        .FailIf("empty", x => x.Result(Value) is null);
}

[Saga("waits")]
internal sealed class Waits<T> : SagaDefinition<Order>
    where T : class
{
    protected override void Build(SagaBuilder<Order> saga) => saga
        .WaitFor<T>("value", TimeSpan.FromDays(1))
        .Delay("rest", _ => TimeSpan.Zero);
}

[Saga("waits-and-reads")]
internal sealed class WaitsAndReads<T> : SagaDefinition<Order>
    where T : class
{
    protected override void Build(SagaBuilder<Order> saga) => saga
        .WaitFor<T>("value", TimeSpan.FromDays(1))
        .FailIf("empty", x => x.Result<T>("value") is null);
}
