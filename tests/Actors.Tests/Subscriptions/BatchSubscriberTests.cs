using System.Collections.Concurrent;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

public sealed class BatchSubscriberTests
{
    private const string Name = "bundle-notes";

    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_batch_waits_until_it_is_full()
    {
        var bundles = new Bundles();
        await using var host = await StartAsync(bundles, size: 5, Never);
        for (var i = 1; i <= 12; i++) await WriteAsync(host, "a", i);
        await bundles.UntilAsync(10);
        Assert.Equal([[1, 2, 3, 4, 5], [6, 7, 8, 9, 10]], bundles.All.Select(bundle => bundle.Numbers));
    }

    [Fact]
    [SecondTier]
    public async Task An_event_waits_no_longer_for_others_than_it_may()
    {
        var bundles = new Bundles();
        await using var host = await StartAsync(bundles, size: 1000, TimeSpan.FromSeconds(1));
        for (var i = 1; i <= 3; i++) await WriteAsync(host, "a", i);
        await bundles.UntilAsync(3);
        Assert.Equal([1, 2, 3], bundles.All.SelectMany(bundle => bundle.Numbers));
        Assert.All(bundles.All, bundle => Assert.InRange(bundle.Waited, TimeSpan.FromSeconds(0.9), TimeSpan.MaxValue));
    }

    [Fact]
    [SecondTier]
    public async Task A_bad_event_in_a_batch_holds_only_its_key()
    {
        var bundles = new Bundles();
        await using var host = await StartAsync(bundles, size: 50, Never);
        var keys = Enumerable.Range(0, 1000).Select(i => $"k{i}").Where(key => SlotRange.Split(SubscriptionRules.Lanes)[3].Contains(Slots.Of(key))).Take(5).ToList();
        bundles.Faults.Add(keys[2], 4);
        for (var i = 1; i <= 10; i++)
        {
            foreach (var key in keys) await WriteAsync(host, key, i);
        }

        foreach (var key in keys) await Copies.UntilAsync(host, key, Enumerable.Range(1, key == keys[2] ? 3 : 10));
        Assert.Equal(50, bundles.All[0].Numbers.Count);
        Assert.All(bundles.All.Skip(1), bundle => Assert.Single(bundle.Numbers));
        var failed = await Copies.DeadLetterAsync(host, Name);
        Assert.Equal(keys[2], failed.Key);
        await Eventually.ReadAsync(() => Copies.DeadLetterAsync(host, Name), deadLetter => deadLetter.Waiting == 6);

        bundles.Faults.Clear();
        await host.Client.Subscriptions.ActAsync(Name, new ActOnSubscription { Verb = SubscriptionVerb.Retry }, Cancel);
        await Copies.UntilAsync(host, keys[2], Enumerable.Range(1, 10));
        foreach (var key in keys) await Copies.AssertFinalAsync(host, key, Enumerable.Range(1, 10), batchSize: 50);
    }

    [Fact]
    [SecondTier]
    public async Task No_event_of_a_batch_is_lost_when_its_process_stops_or_crashes()
    {
        await using var host = await StartAsync(new Bundles(), size: 8, TimeSpan.FromMilliseconds(50));
        for (var i = 1; i <= 50; i++)
        {
            await WriteAsync(host, $"a{i % 3}", i);
            if (i % 20 == 0) await host.RestartAsync(crash: i == 40);
        }

        for (var key = 0; key < 3; key++) await Copies.AssertFinalAsync(host, $"a{key}", Enumerable.Range(1, 50).Where(i => i % 3 == key));
    }

    private static Task<ActorsTestHost> StartAsync(Bundles bundles, int size, TimeSpan wait) => ActorsTestHost.StartAsync(
        actors => actors.AddEntity<Note>().AddEntity<Copy>(),
        silo =>
        {
            silo.Services.AddSingleton(bundles);
            silo.Services.AddSubscriber<Bundler>(Name, options =>
            {
                options.On<Note, Noted>().FromOldest().Attempts = 1;
                options.BatchSize = size;
                options.BatchWait = wait;
            });
        });

    private static Task<NoteState> WriteAsync(ActorsTestHost host, string key, int number)
        => host.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(number), cancellationToken: Cancel);
}

/// <summary>The batches that <see cref="Bundler"/> got.</summary>
public sealed class Bundles
{
    private readonly ConcurrentQueue<Bundle> _all = new();

    public Faults Faults { get; } = new();

    public IReadOnlyList<Bundle> All => [.. _all];

    public void Add(Bundle bundle) => _all.Enqueue(bundle);

    /// <summary>Waits until so many events have arrived.</summary>
    public Task UntilAsync(int events)
        => Eventually.HoldsAsync(() => All.Sum(bundle => bundle.Numbers.Count) >= events, $"{events} events have arrived");
}

/// <param name="Numbers">The numbers of the events.</param>
/// <param name="Waited">How long the first event has waited since its commit.</param>
public sealed record Bundle(IReadOnlyList<int> Numbers, TimeSpan Waited);

/// <summary>Copies notes as <see cref="Copier"/> does, but in batches.</summary>
public sealed class Bundler(Bundles bundles) : IBatchSubscriber
{
    public async Task HandleAsync(IReadOnlyList<EventContext> events, CancellationToken cancellationToken)
    {
        bundles.Add(new Bundle([.. events.Select(one => ((Noted)one.Data).Number)], DateTimeOffset.UtcNow - events[0].Event.At));
        foreach (var one in events)
        {
            var number = ((Noted)one.Data).Number;
            bundles.Faults.Check(one.Event.Key, number);
            await one.SendAsync(one.Event.Key, new Append(number), cancellationToken);
        }
    }
}
