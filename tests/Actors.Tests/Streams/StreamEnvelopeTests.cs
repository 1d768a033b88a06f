using Actors.Feed;
using Actors.Storage;
using Actors.Streams;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Streams;

/// <summary>What happens when the type or the request context of an event cannot reach its grains.</summary>
[SecondTier]
public sealed class StreamEnvelopeTests
{
    private readonly OtherSilo _other = new();

    [Fact]
    public async Task A_derived_event_is_refused_until_the_last_silo_of_0_2_0_has_left()
    {
        await using var host = await StartAsync();
        var key = ParityStreams.NewKey<Visit>();
        _other.IsLegacy = () => true;
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => host.PublishAsync<Visit>(key, new PaidVisit("/a", 1)));
        Assert.Contains("0.2.0", refused.Message, StringComparison.Ordinal);

        _other.IsLegacy = () => false;
        await host.PublishAsync<Visit>(key, new PaidVisit("/a", 2));
        Assert.Equal(new PaidVisit("/a", 2), (await host.FirstAsync(key)).Item);
    }

    [Fact]
    public async Task A_derived_event_is_not_refused_because_a_new_silo_is_joining()
    {
        await using var host = await StartAsync();
        var (key, looks) = (ParityStreams.NewKey<Visit>(), 0);
        _other.IsLegacy = () => Interlocked.Increment(ref looks) <= 2;
        await host.PublishAsync<Visit>(key, new PaidVisit("/a", 1));
        Assert.Equal(new PaidVisit("/a", 1), (await host.FirstAsync(key)).Item);
    }

    [Fact]
    public async Task What_0_2_0_accepted_is_accepted_beside_it_with_a_warning_about_the_context()
    {
        await using var host = await StartAsync();
        _other.IsLegacy = () => true;
        RequestContext.Set("tenant", 7);
        await host.PublishAsync("a", new PlainVisit("/a"));
        await host.PublishAsync<object>("b", new Visit("/a"));
        await host.PublishAsync<Figure>("c", new Circle(5));
        Assert.Single(Warnings(host), warning => warning.Contains("0.2.0", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_envelope_is_kept_as_long_as_its_event()
    {
        await using var host = await StartAsync(eventRetention: "90.00:00:00");
        await host.PublishAsync("a", new PlainVisit("/a"));
        await host.FirstAsync("a");
        await host.AdvanceAsync(TimeSpan.FromDays(89));
        var store = host.Services.GetRequiredService<IRecordStore>();
        await store.PurgeAsync(TimeSpan.FromDays(90), Cancel);

        var stored = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "stream/parity" }, Cancel);
        var batch = await host.Services.GetRequiredService<StreamCodec>().DecodeAsync(stored.Events.Single(), Cancel);
        Assert.Equal(new PlainVisit("/a"), batch.GetEvents<object>().Single().Item1);
        Assert.NotNull(batch.TypeName);
    }

    [Fact]
    public async Task An_event_whose_envelope_is_gone_arrives_with_a_warning()
    {
        await using var host = await StartAsync();
        var (key, id) = (ParityStreams.NewKey<Visit>(), EventIds.Create(hops: 0, hasEnvelope: true));
        await host.StoreAsync(key, new PublishedEvent("visit", """{"url":"/a"}""") { Id = id });
        Assert.Equal(new Visit("/a"), (await host.FirstAsync(key)).Item);
        Assert.Contains(Warnings(host), warning => warning.Contains($"{id}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_grain_on_another_silo_warns_of_an_event_whose_type_it_cannot_tell()
    {
        await using var host = await StartAsync();
        await host.StoreAsync("a", new PublishedEvent("click", """{"url":"/a"}"""));
        var stored = (FeedEvent)(await host.FirstAsync("a")).Item!;
        var batch = await host.Services.GetRequiredService<StreamCodec>().DecodeAsync(stored, Cancel);

        var serializer = host.Services.GetRequiredService<Orleans.Serialization.Serializer>();
        Assert.Empty(serializer.Deserialize<EventBatch>(serializer.SerializeToArray(batch))!.GetEvents<Visit>());
        Assert.Contains(Warnings(host), warning => warning.Contains($"{stored.Id}", StringComparison.Ordinal));
    }

    private static IEnumerable<string> Warnings(ActorsTestHost host)
        => from record in host.Services.GetFakeLogCollector().GetSnapshot()
           where record.Level == LogLevel.Warning && record.Category!.StartsWith("Actors.Streams", StringComparison.Ordinal)
           select record.Message;

    private Task<ActorsTestHost> StartAsync(string eventRetention = "7.00:00:00") => ActorsTestHost.StartAsync(silo: silo =>
    {
        silo.Configuration["Actors:Sweeping:EventRetention"] = eventRetention;
        silo.Services.AddFakeLogging();
        silo.Services.AddSingleton<Inbox>();
        silo.Services.AddSingleton(_other.CreateRelease);
        silo.AddActorsStreams("actors");
    });
}
