using Actors.Feed;
using Actors.Subscriptions;

namespace Actors.Tests.Subscriptions;

[Collection(LongestFirst.BesideLast)]
public sealed class LaneModelTests
{
    private const int Seeds = 100;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_mix_of_failures_edits_pauses_and_crashes_loses_or_misorders_an_event(bool hasEditsAndCrashes)
        => Assert.All(Enumerable.Range(0, Seeds), seed => new Model(seed, hasEditsAndCrashes).Check());

    /// <summary>Knows only which events are owed, and nothing of windows.</summary>
    private sealed class Model
    {
        private static readonly string[][] Selections = [["a"], ["b"], ["a", "b"]];

        // "k" is a prefix of the other keys, so the reads of its backlog find their events too.
        private static readonly string[] Keys = ["k", "k", "k", "k1", "k1", "k2", "k3", "k4", "k5"];

        private readonly Random _random;
        private readonly bool _hasEditsAndCrashes;
        private readonly LaneWorld _world;
        private readonly List<FeedEvent> _owed = [];
        private readonly List<FeedEvent> _handled = [];
        private readonly HashSet<Guid> _excused = [];
        private readonly List<SyncLane> _delayed = [];
        private readonly Dictionary<string, int> _replacedAt = [];
        private int? _pausedAt;

        internal Model(int seed, bool hasEditsAndCrashes)
        {
            _random = new Random(seed);
            _hasEditsAndCrashes = hasEditsAndCrashes;
            var limits = new LaneLimits(InFlightMax: 3, WindowMax: 8, LoadedMax: 2, SlowMax: 2, FailedMax: 3);

            // The data of each event has two characters.
            if (seed % 2 == 1) limits = limits with { WindowLengthMax = 10, LoadedLengthMax = seed % 4 };
            _world = new LaneWorld(limits, SomeBatch());
        }

        internal void Check()
        {
            for (var step = 0; step < 1500; step++) Step();
            Recover();

            Assert.Empty(_owed);
            Assert.Empty(_world.Lane.Failed);
            if (!_hasEditsAndCrashes) Assert.Distinct(_handled);

            // After any repeats, each key ends with its latest event.
            foreach (var key in _handled.Where(handled => !_excused.Contains(handled.Id)).GroupBy(handled => handled.Key))
            {
                Assert.Equal(key.Max(handled => handled.Version), key.Last().Version);
            }
        }

        private void Step()
        {
            var dice = _random.Next(100);
            if (dice < 48) StepOwner();
            else if (dice < 56) Commit();
            else if (dice < 72) WithAny(_world.Reads, read => _world.Answer(read, _random.Next(1, 12)));
            else if (dice < 87) WithAny(_world.InFlight, delivery => _world.Complete(delivery, SomeOutcome(delivery)));
            else if (dice < 95) _world.Now += TimeSpan.FromMilliseconds(_random.Next(800));
            else if (dice < 96) WithAny([.. _delayed.TakeLast(2)], report => _world.Store(report));
            else if (dice < 99) Operate();
            else if (_hasEditsAndCrashes) Disrupt();
        }

        private void StepOwner()
        {
            var action = _world.Owner.Next(_world.Now, hasPermit: _random.Next(5) > 0);
            if (action is LaneAction.Deliver delivery) CheckStart(delivery);
            if (action is LaneAction.Sync sync && _random.Next(8) == 0)
            {
                // The reply is lost. The report arrives now, later or never.
                if (_random.Next(2) == 0) _world.Store(sync.Report);
                _delayed.Add(sync.Report);
            }
            else
            {
                _world.Perform(action);
            }

            if (action is LaneAction.Sync) CheckStoreCoversOwed();
        }

        private void Commit()
        {
            var committed = _world.Commit(Keys[_random.Next(Keys.Length)], _random.Next(4) == 0 ? "b" : "a");
            if (_world.State.Events.Includes(committed)) _owed.Add(committed);
            else _excused.Add(committed.Id);
        }

        private void Operate()
        {
            var dice = _random.Next(10);
            if (_pausedAt is not null)
            {
                _world.Act(SubscriptionVerb.Resume);
                _pausedAt = null;
            }
            else if (dice < 2)
            {
                _world.Act(SubscriptionVerb.Pause);
                _pausedAt = _world.Feed.Count;
            }
            else if (dice < 7)
            {
                _world.Act(SubscriptionVerb.Retry);
            }
            else
            {
                WithAny([.. _world.Lane.Failed.Where(failed => failed.HasFailed)], failed =>
                {
                    _world.Act(SubscriptionVerb.Skip, failed.Id);
                    Excuse(committed => committed.Id == failed.Id);
                });
            }
        }

        private void Disrupt()
        {
            var dice = _random.Next(8);
            if (dice < 3) _world.ReplaceOwner();
            else if (dice < 5) _world.Owner.Stop();
            else if (dice < 7) Edit();
            else Seek();
        }

        private void Edit()
        {
            _replacedAt[_world.State.To!.Webhook!] = _world.Feed.Count;
            _world.Edit(Selections[_random.Next(Selections.Length)], SomeBatch());
            Excuse(committed => !_world.State.Events.Includes(committed));
        }

        private void Seek()
        {
            var to = Math.Max(_world.Feed.Count - _random.Next(20), 0);
            _world.Act(SubscriptionVerb.Seek, to: $"{to}");
            Excuse(committed => committed.Version <= to);
        }

        private void Excuse(Predicate<FeedEvent> isExcused)
        {
            _excused.UnionWith(_world.Feed.FindAll(isExcused).Select(committed => committed.Id));
            _owed.RemoveAll(isExcused);
        }

        private void Recover()
        {
            _world.Act(SubscriptionVerb.Resume);
            for (var round = 0; round < 8; round++)
            {
                _world.Act(SubscriptionVerb.Retry);
                _world.Run(seconds: 4, Handle);
            }
        }

        private DeliveryOutcome SomeOutcome(LaneAction.Deliver delivery) => _random.Next(16) switch
        {
            0 or 1 => new DeliveryOutcome.Failed("refused"),
            2 => new DeliveryOutcome.Failed("down", IsOutage: true) { IsThrottled = _random.Next(2) == 0 },
            3 => new DeliveryOutcome.Returned(),
            4 => new DeliveryOutcome.Postponed(),
            _ => Handle(delivery),
        };

        private DeliveryOutcome.Handled Handle(LaneAction.Deliver delivery)
        {
            foreach (var handled in delivery.Events)
            {
                Assert.DoesNotContain(_owed, owed => owed.Key == handled.Key && owed.Version < handled.Version);
                _owed.Remove(handled);
                _handled.Add(handled);
            }

            return new DeliveryOutcome.Handled();
        }

        private void CheckStart(LaneAction.Deliver delivery)
        {
            var configuration = _world.OwnersConfiguration;
            var replacedAt = _replacedAt.GetValueOrDefault(configuration.To!.Webhook!, int.MaxValue);
            Assert.InRange(delivery.Events.Count, 1, configuration.To.Batch?.Max ?? 1);
            foreach (var started in delivery.Events)
            {
                Assert.True(configuration.Events.Includes(started));
                Assert.InRange(started.Version, 1, Math.Min(replacedAt, _pausedAt ?? int.MaxValue));
                Assert.DoesNotContain(_world.InFlight.SelectMany(other => other.Events), other => other.Key == started.Key);
            }
        }

        private void CheckStoreCoversOwed()
        {
            foreach (var passed in _owed.Where(owed => owed.Version <= LaneWorld.Number(_world.Lane.Position)))
            {
                var backlog = Assert.Single(_world.Lane.Failed, stored => stored.Key == passed.Key);
                var last = _world.Feed.FindLast(committed => committed.Id == backlog.LastId)!;
                Assert.InRange(passed.Version, LaneWorld.Number(backlog.After) + 1, last.Version);
            }
        }

        private BatchLimits? SomeBatch() => _random.Next(2) == 0 ? null : new BatchLimits(4, TimeSpan.FromSeconds(_random.Next(2)));

        private void WithAny<T>(List<T> items, Action<T> act)
        {
            if (items.Count > 0) act(items[_random.Next(items.Count)]);
        }
    }
}
