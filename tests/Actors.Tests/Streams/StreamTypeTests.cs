using Actors.Feed;
using Actors.Streams;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.Streams;

/// <summary>As which type a grain gets the events of other builds and of types that it does not share.</summary>
public sealed class StreamTypeTests(BothProviders providers) : IClassFixture<BothProviders>
{
    private const string Url = """{"url":"/a"}""";

    private ActorsTestHost Host => providers.Host;

    [Theory]
    [InlineData("plain-visit", Url)]
    [InlineData("click", Url)]
    [InlineData("object", Url)]
    [InlineData("visit", "null")]
    public async Task An_event_of_0_2_0_is_a_FeedEvent_in_a_stream_of_objects(string type, string data)
    {
        var key = ParityStreams.NewKey<object>();
        await Host.StoreAsync(key, new PublishedEvent(type, data));
        Assert.Equal(data, Assert.IsType<FeedEvent>((await Host.FirstAsync(key)).Item).Data);
    }

    [Theory]
    [InlineData("unknown", Url)]
    [InlineData("click", Url)]
    [InlineData("opaque-visit", Url)]
    [InlineData("paid-visit", "null")]
    public async Task An_event_that_0_2_0_skipped_does_not_block_its_key(string type, string data)
    {
        var key = ParityStreams.NewKey<Visit>();
        await Host.StoreAsync(key, new PublishedEvent(type, data));
        await Host.PublishAsync(key, new Visit("/next"));
        Assert.Equal(new Visit("/next"), (await Host.FirstAsync(key)).Item);
    }

    [Fact]
    public async Task An_event_of_0_2_0_is_read_as_its_base()
    {
        var key = ParityStreams.NewKey<Visit>();
        await Host.StoreAsync(key, new PublishedEvent("plain-visit", Url));
        Assert.Equal(new PlainVisit("/a"), (await Host.FirstAsync(key)).Item);
    }

    [Fact]
    [SecondTier]
    public async Task An_event_of_a_newer_build_waits_for_its_type()
    {
        // Its own host, because the event keeps failing.
        await using var own = new BothProviders();
        await own.InitializeAsync();
        await own.Host.StoreAsync(ParityStreams.NewKey<Visit>(), new PublishedEvent("unknown", Url) { Id = EventIds.Create(hops: 0) });
        await Eventually.ReadAsync(
            () => own.Host.Client.Subscriptions.DescribeAsync("streams-actors", TestContext.Current.CancellationToken),
            subscription => subscription is { Failed: [{ Type: "unknown" }] });
    }

    [Theory]
    [InlineData(nameof(Visit))]
    [InlineData(nameof(Object))]
    public async Task A_type_that_has_moved_is_found_by_its_name(string reader)
    {
        var key = $"{reader}.moved";
        var envelope = """{"type":"Former.PlainVisit, Former"}""";
        var id = EventIds.Create(hops: 0, hasEnvelope: true);
        await Host.StoreAsync(key, new PublishedEvent("plain-visit", Url) { Id = id, Envelope = envelope });
        Assert.Equal(new PlainVisit("/a"), (await Host.FirstAsync(key)).Item);
    }

    [Fact]
    public async Task A_grain_reads_its_own_copy_of_a_record()
    {
        var key = ParityStreams.NewKey<Ours.Order>();
        await Host.PublishAsync(key, new Theirs.Order("sku-1", 5));
        Assert.Equal(new Ours.Order("sku-1"), (await Host.FirstAsync(key)).Item);
    }

    [Theory]
    [InlineData(typeof(Web.Click), typeof(Mobile.Click))]
    [InlineData(typeof(Ours.Order), typeof(Sorting.Order))]
    public void An_event_of_another_type_with_the_same_name_fails_and_names_both(Type wanted, Type published)
    {
        var received = new FeedEvent
        {
            Cursor = "",
            Kind = "stream",
            Key = "a",
            Version = 1,
            Type = WireNames.Of(published),
            At = default,
            Id = Guid.NewGuid(),
            Data = Url,
        };
        var reader = new EventReader(received, wanted, NullLogger.Instance);

        var failure = Assert.Throws<InvalidOperationException>(() => reader.ReadTyped(EventTypes.ExactNameOf(published)));

        Assert.All([wanted, published], type => Assert.Contains($"{type}", failure.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stream_of_objects_takes_a_list_as_in_0_2_0()
    {
        var key = ParityStreams.NewKey<object>();
        await Host.PublishAsync<object>(key, new List<int> { 5 });
        Assert.Equal([5], Assert.IsType<List<int>>((await Host.FirstAsync(key)).Item));
    }
}
