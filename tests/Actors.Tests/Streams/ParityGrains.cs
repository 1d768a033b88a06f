using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Orleans.Streams;
using Orleans.Streams.Core;

namespace Actors.Tests.Streams;

/// <summary>What the grains of one host have received, by key.</summary>
public sealed class Inbox : ConcurrentDictionary<string, (object? Item, object? Tenant)>;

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
        _ => ReadAsync<object>(handleFactory),
    };

    private Task<StreamSubscriptionHandle<T>> ReadAsync<T>(IStreamSubscriptionHandleFactory handles)
        => handles.Create<T>().ResumeAsync((item, _) =>
        {
            inbox[this.GetPrimaryKeyString()] = (item, RequestContext.Get("tenant"));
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
