using Actors.Feed;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Streams;

namespace Actors.Tests.Streams;

/// <summary>The same grains on the memory provider of Orleans and on ours.</summary>
public sealed class StreamParityTests(BothProviders providers) : IClassFixture<BothProviders>
{
    private static readonly PaidVisit Paid = new("/a", 5);

    [Fact]
    public Task A_record_arrives() => AssertDeliveredAsync<PaidVisit, PaidVisit>(Paid);

    [Fact]
    public Task A_derived_record_is_read_as_its_base() => AssertDeliveredAsync<PaidVisit, Visit>(Paid);

    [Fact]
    public Task A_derived_record_is_published_as_its_base() => AssertDeliveredAsync<Visit, PaidVisit>(Paid);

    [Fact]
    public Task A_stream_of_an_interface_has_the_records() => AssertDeliveredAsync<IVisit, IVisit>(Paid);

    [Fact]
    public Task A_stream_of_objects_has_the_records() => AssertDeliveredAsync<object, object>(Paid);

    [Fact]
    public Task A_stream_of_objects_has_plain_values() => AssertDeliveredAsync<object, object>(5L);

    [Fact]
    public Task A_record_with_a_discriminator_is_read_as_itself() => AssertDeliveredAsync<Figure, Circle>(new Circle(5));

    [Fact]
    public Task A_field_that_JSON_includes_arrives() => AssertDeliveredAsync<object, object>(new WithIncludedField { Amount = 5 });

    [Fact]
    public async Task Types_with_one_name_stay_apart()
    {
        await AssertDeliveredAsync<Visit, Visit>(new Web.Click("/a"));
        await AssertDeliveredAsync<Visit, Visit>(new Mobile.Click("/a"));
    }

    [Fact]
    public Task A_derived_record_without_a_discriminator_arrives() => AssertDeliveredAsync<Animal, Animal>(new Dog("Rex", 5));

    [Fact]
    public Task A_constant_property_arrives() => AssertDeliveredAsync<WithConstant, object>(new WithConstant(5));

    [Fact]
    public Task A_member_without_a_discriminator_is_refused() => AssertRefusedAsync(new WithPet(new Dog("Rex", 5)), "'Pet' of WithPet");

    [Fact]
    public Task A_private_setter_that_JSON_ignores_at_times_is_refused()
        => AssertRefusedAsync(WithConditionalIgnore.Of("a"), "'Note' of WithConditionalIgnore");

    [Fact]
    public async Task The_request_context_reaches_the_grain_and_not_the_feed()
    {
        RequestContext.Set("tenant", 7);
        var key = await AssertDeliveredAsync<Visit, Visit>(new Visit("/a"));
        var request = new ReadFeed { After = "", Prefix = key, Limit = 1000 };
        var stored = await providers.Host.Client.Events.ReadAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal("""{"url":"/a"}""", stored.Events.Single().Data);
    }

    [Fact]
    public Task A_field_is_refused() => AssertRefusedAsync(new WithField { Amount = 5 }, "'Amount' of WithField");

    [Fact]
    public Task A_private_setter_is_refused() => AssertRefusedAsync(WithPrivateSetter.Of(5), "'Amount' of WithPrivateSetter");

    [Fact]
    public Task A_list_is_refused() => AssertRefusedAsync<List<int>>([5], "Publish a record");

    [Fact]
    public Task Null_is_refused() => Assert.ThrowsAsync<ArgumentException>(() => PublishAsync<Visit?, Visit>("actors", null));

    private async Task<string> AssertDeliveredAsync<TSent, TRead>(TSent item)
    {
        var expected = await ReceiveAsync(await PublishAsync<TSent, TRead>("memory", item));
        Assert.Equal((item, RequestContext.Get("tenant")), expected);
        var key = await PublishAsync<TSent, TRead>("actors", item);
        Assert.Equal(expected, await ReceiveAsync(key));
        return key;
    }

    private async Task AssertRefusedAsync<T>(T item, string advice)
    {
        Assert.Equal(item, (await ReceiveAsync(await PublishAsync<T, object>("memory", item))).Item);
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => PublishAsync<T, object>("actors", item));
        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
    }

    private async Task<string> PublishAsync<TSent, TRead>(string provider, TSent item)
    {
        var key = ParityStreams.NewKey<TRead>();
        await providers.Host.PublishAsync(key, item, provider);
        return key;
    }

    private Task<(object? Item, object? Tenant)> ReceiveAsync(string key) => providers.Host.FirstAsync(key);
}

public sealed class BothProviders : IAsyncLifetime
{
    internal ActorsTestHost Host { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Host = await ActorsTestHost.StartAsync(silo: silo =>
    {
        silo.Services.AddSingleton<Inbox>();
        silo.AddMemoryStreams("memory", streams => streams.ConfigureStreamPubSub(StreamPubSubType.ImplicitOnly));
        silo.AddActorsStreams("actors");
    });

    public ValueTask DisposeAsync() => Host.DisposeAsync();
}
