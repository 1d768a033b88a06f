using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Actors.Tests.Support;
using Orleans.Streams;
using Orleans.Streams.Core;

namespace Actors.Tests.Streams;

/// <summary>What the grains of one host have received, by key.</summary>
public sealed class Inbox
{
    private readonly ConcurrentDictionary<string, ConcurrentQueue<(object? Item, object? Tenant)>> _received = [];

    public void Add(string key, object? item, object? tenant) => _received.GetOrAdd(key, _ => new()).Enqueue((item, tenant));

    /// <summary>Waits for the first item that the grain receives.</summary>
    public async Task<(object? Item, object? Tenant)> FirstAsync(string key)
    {
        await Eventually.HoldsAsync(() => _received.TryGetValue(key, out var items) && !items.IsEmpty, $"'{key}' has an item");
        return _received[key].First();
    }
}

/// <summary>A user's grain that works with any provider. The beginning of its key says as which type it reads.</summary>
[ImplicitStreamSubscription("parity")]
public sealed class ParityReader(Inbox inbox) : Grain, IGrainWithStringKey, IStreamSubscriptionObserver
{
    public Task OnSubscribed(IStreamSubscriptionHandleFactory handleFactory) => this.GetPrimaryKeyString().Split('.')[0] switch
    {
        nameof(Visit) => ReadAsync<Visit>(handleFactory),
        nameof(IVisit) => ReadAsync<IVisit>(handleFactory),
        nameof(PaidVisit) => ReadAsync<PaidVisit>(handleFactory),
        nameof(Circle) => ReadAsync<Circle>(handleFactory),
        nameof(Web.Click) => ReadAsync<Web.Click>(handleFactory),
        nameof(Ours.Order) => ReadAsync<Ours.Order>(handleFactory),
        nameof(Animal) => ReadAsync<Animal>(handleFactory),
        _ => ReadAsync<object>(handleFactory),
    };

    private Task<StreamSubscriptionHandle<T>> ReadAsync<T>(IStreamSubscriptionHandleFactory handles)
        => handles.Create<T>().ResumeAsync((item, _) =>
        {
            var tenant = RequestContext.Get("tenant") ?? ActorsContext.Current.GetValueOrDefault("tenant");
            inbox.Add(this.GetPrimaryKeyString(), item, tenant);
            return Task.CompletedTask;
        });
}

public interface IVisit
{
    string Url { get; }
}

[GenerateSerializer, Alias("tests.visit")]
public record Visit([property: Id(0)] string Url) : IVisit;

[GenerateSerializer, Alias("tests.paid-visit")]
public sealed record PaidVisit(string Url, [property: Id(0)] int Amount) : Visit(Url);

[GenerateSerializer, Alias("tests.figure"), JsonDerivedType(typeof(Circle), "circle")]
public abstract record Figure;

[GenerateSerializer, Alias("tests.circle")]
public sealed record Circle([property: Id(0)] int Radius) : Figure;

[GenerateSerializer, Alias("tests.with-field")]
internal sealed record WithField
{
    [Id(0)]
    public int Amount;
}

[GenerateSerializer, Alias("tests.with-included-field")]
internal sealed record WithIncludedField
{
    [Id(0), JsonInclude]
    public int Amount;
}

[GenerateSerializer, Alias("tests.with-private-setter")]
internal sealed record WithPrivateSetter
{
    [Id(0)]
    public int Amount { get; private set; }

    internal static WithPrivateSetter Of(int amount) => new() { Amount = amount };
}

internal static class Web
{
    [GenerateSerializer, Alias("tests.web-click")]
    internal sealed record Click(string Url) : Visit(Url);
}

internal static class Mobile
{
    [GenerateSerializer, Alias("tests.mobile-click")]
    internal sealed record Click(string Url) : Visit(Url);
}

[GenerateSerializer, Alias("tests.animal"), JsonDerivedType(typeof(Dog))]
internal record Animal([property: Id(0)] string Name);

[GenerateSerializer, Alias("tests.dog")]
internal sealed record Dog(string Name, [property: Id(0)] int Tricks) : Animal(Name);

/// <summary>Orleans cannot serialize it.</summary>
internal sealed record PlainVisit(string Url) : Visit(Url);

/// <summary>JSON can write it, but not read it.</summary>
internal sealed record OpaqueVisit : Visit
{
    public OpaqueVisit(int page)
        : base($"/{page}")
    {
    }
}

internal static class Ours
{
    internal sealed record Order(string Sku, string? Note = null);
}

internal static class Theirs
{
    [GenerateSerializer, Alias("tests.their-order")]
    internal sealed record Order([property: Id(0)] string Sku, [property: Id(1)] int Quantity);
}

internal static class Sorting
{
    [GenerateSerializer, Alias("tests.sort-order")]
    internal sealed record Order([property: Id(0)] string Column);
}

[GenerateSerializer, Alias("tests.with-constant")]
internal sealed record WithConstant([property: Id(0)] int Amount)
{
    [Id(1)]
    public string Kind { get; } = "x";
}

[GenerateSerializer, Alias("tests.with-pet")]
internal sealed record WithPet([property: Id(0)] Animal Pet);

[GenerateSerializer, Alias("tests.with-conditional-ignore")]
internal sealed record WithConditionalIgnore
{
    [Id(0), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Note { get; private set; }

    internal static WithConditionalIgnore Of(string note) => new() { Note = note };
}
