using Actors.Feed;
using Actors.Storage;
using Actors.Streams;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Streams;

/// <summary>What happens when the type or the request context of an event cannot reach its grains.</summary>
[SecondTier]
public sealed class StreamEnvelopeTests
{
    [Fact]
    public async Task An_envelope_is_kept_as_long_as_its_event()
    {
        await using var host = await StartAsync(eventRetention: "90.00:00:00");
        await host.PublishAsync("a", new PlainVisit("/a"));
        await host.FirstAsync("a");
        await host.AdvanceAsync(TimeSpan.FromDays(89));
        var store = host.Services.GetRequiredService<RecordStore>();
        await store.PurgeAsync(TimeSpan.FromDays(90), Cancel);

        var stored = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "stream/parity" }, Cancel);
        var batch = await host.Services.GetRequiredService<StreamCodec>().DecodeAsync(stored.Events.Single(), Cancel);
        Assert.Equal(new PlainVisit("/a"), batch.GetEvents<object>().Single().Item1);
        Assert.NotNull(batch.TypeName);
    }

    [Fact]
    public async Task A_grain_runs_in_the_context_of_its_event()
    {
        await using var host = await StartAsync();

        using (ActorsContext.Set("tenant", "acme")) await host.PublishAsync("a", new PlainVisit("/a"));
        await host.PublishAsync("b", new PlainVisit("/b"));

        Assert.Equal("acme", (await host.FirstAsync("a")).Tenant);
        Assert.Null((await host.FirstAsync("b")).Tenant);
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

    private static Task<ActorsTestHost> StartAsync(string eventRetention = "7.00:00:00") => ActorsTestHost.StartAsync(silo: silo =>
    {
        silo.Configuration["Actors:Sweeping:EventRetention"] = eventRetention;
        silo.Services.AddFakeLogging();
        silo.Services.AddSingleton<Inbox>();
        silo.AddActorsStreams("actors");
    });
}
