using System.Diagnostics.Metrics;
using Actors.Leaders.Partitions;
using Actors.Records;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Sweeping;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

public sealed class SubscriptionMonitorTests
{
    private static readonly EventSelection Notes = new("entity/note", []);

    [Fact]
    [SecondTier]
    public async Task The_subscription_after_the_first_thousand_keeps_its_events()
    {
        await using var host = await StartWithUnhandledEventAsync("z-last");
        await host.AdvanceAsync(TimeSpan.FromDays(2));
        for (var i = 0; i < RecordQuery.LimitMax; i++) await StoreAsync(host, $"a{i}", Notes);

        var needed = await host.Services.GetRequiredService<IEventConsumer>().NeedsAsync(Cancel);

        Assert.Equal(2, needed.Days);
    }

    [Fact]
    public async Task A_stored_subscription_that_cannot_be_measured_hides_no_other()
    {
        await using var host = await StartWithUnhandledEventAsync("measured");
        await StoreAsync(host, "broken", Notes with { Kind = "entity/\0" });
        var lag = 0.0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "actors.subscription.lag") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) => lag = tags[0].Value is "measured" ? value : lag);
        listener.Start();

        await Eventually.StepAsync(() => lag > 60, async () =>
        {
            listener.RecordObservableInstruments();
            await host.AdvanceAsync(TimeSpan.FromSeconds(30));
        });

        var problems = (await host.Client.GetOverviewAsync(Cancel)).SubscriptionProblems;
        Assert.Equal("measured", Assert.Single(problems, problem => problem.Since is not null).Name);
    }

    [Fact]
    public async Task The_overview_names_no_group_of_a_deleted_subscription()
    {
        await using var host = await StartWithUnhandledEventAsync("kept");
        foreach (var group in new[] { "subscription:deleted", "subscription:kept", "workers" })
        {
            var member = await host.Client.Leaders.Partitions.JoinAsync(
                group, "one", new JoinOptions { Partitions = 1 }, (_, stopping) => Task.Delay(Timeout.Infinite, stopping), Cancel);
            await member.DisposeAsync();
        }

        var overview = await host.Client.GetOverviewAsync(Cancel);

        Assert.Equal(["subscription:kept", "workers"], overview.VacantGroups.Select(vacant => vacant.Group));
    }

    private static async Task<ActorsTestHost> StartWithUnhandledEventAsync(string subscription)
    {
        var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Note>());
        await host.Client.Subscriptions.OpenAsync(subscription, new OpenSubscription(Notes, From: null), Cancel);
        await host.Client.Entities.Get<Note>("a").ExecuteAsync(new Write(1), cancellationToken: Cancel);
        return host;
    }

    /// <summary>Stores a subscription at the end of the feed, without the checks of its grain.</summary>
    private static async Task StoreAsync(ActorsTestHost host, string name, EventSelection events)
    {
        var store = host.Services.GetRequiredService<RecordStore>();
        var lane = new LaneState { Position = (await store.FeedEndAsync(Cancel)).ToString() };
        var state = new SubscriptionState { Epoch = 1, Revision = 1, Events = events, CreatedAt = default, Lanes = [lane] };
        var write = new RecordWrite
        {
            Key = RecordKey.Create(GrainTypes.Subscription, name),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = StateJson.Write(state),
        };
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(write));
    }
}
