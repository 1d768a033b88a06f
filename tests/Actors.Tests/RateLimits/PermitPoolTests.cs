using Actors.RateLimits;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.RateLimits;

/// <summary>The rule of the rate limits of steps, with silos and a service that exist only as times.</summary>
public sealed class PermitPoolTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 3)]
    [InlineData(3, 10)]
    public void No_second_has_more_arrivals_than_the_limit_whatever_is_late_lost_or_restarted(int seed, int perSecond)
    {
        var world = new World(new Random(seed), perSecond, hasFaults: true);

        world.Run(TimeSpan.FromMinutes(20));

        var times = world.Arrivals.Select(arrival => arrival.At).Order().ToList();
        Assert.InRange(times.Count, 100 * perSecond, int.MaxValue);
        Assert.DoesNotContain(times.Zip(times.Skip(perSecond)), pair => pair.Second - pair.First < PermitPool.Window);
    }

    [Fact]
    public void Quick_calls_come_near_the_limit_and_a_silo_that_asks_seldom_gets_its_turns()
    {
        var world = new World(new Random(1), perSecond: 10, hasFaults: false);

        world.Run(TimeSpan.FromSeconds(100));

        Assert.InRange(world.Arrivals.Count, 800, 1000);
        Assert.All(Enumerable.Range(0, World.Silos), silo => Assert.InRange(world.Arrivals.Count(one => one.Silo == silo), 100, 1000));
    }

    private sealed class World(Random random, int perSecond, bool hasFaults)
    {
        internal const int Silos = 3;

        private readonly FakeTimeProvider _time = new();
        private readonly PriorityQueue<Action, TimeSpan> _events = new();
        private readonly Guid[] _ids = [.. Enumerable.Range(0, Silos).Select(_ => Guid.NewGuid())];
        private readonly List<StepPermit>[] _granted = [.. Enumerable.Range(0, Silos).Select(_ => new List<StepPermit>())];
        private PermitPool _pool = new(TimeSpan.Zero, firstId: 0);
        private TimeSpan _now;

        internal List<(int Silo, TimeSpan At)> Arrivals { get; } = [];

        internal void Run(TimeSpan duration)
        {
            for (var silo = 0; silo < Silos; silo++) Ask(silo);
            for (; _now < duration; _now += Tick, _time.Advance(Tick))
            {
                if (Happens(oneIn: 2000)) _pool = new PermitPool(_now + PermitPool.Lease, firstId: _now.Ticks);
                while (_events.TryPeek(out _, out var at) && at <= _now) _events.Dequeue()();
            }
        }

        private bool Happens(int oneIn) => hasFaults && random.Next(oneIn) == 0;

        private TimeSpan Lag(int ticksMax) => Happens(oneIn: 3) ? Tick * random.Next(ticksMax + 1) : TimeSpan.Zero;

        private void After(TimeSpan delay, Action action) => _events.Enqueue(action, _now + delay);

        private void Ask(int silo)
        {
            // A silo that is killed returns nothing.
            if (Happens(oneIn: 50)) _granted[silo].Clear();
            ReturnedPermit[] returned = [.. _granted[silo].Select(permit => permit.TryReturn()).OfType<ReturnedPermit>()];
            _granted[silo].RemoveAll(permit => permit.TryReturn() is not null);
            var wanted = hasFaults ? random.Next(1, 5) : perSecond;
            var exchange = new PermitExchange(_ids[silo], perSecond, wanted, Happens(oneIn: 10) ? [] : returned);
            var askedAt = _time.GetTimestamp();
            After(Lag(20), () =>
            {
                var grant = _pool.Exchange(exchange, _now);
                for (var i = 0; i < grant.Count; i++) Call(silo, new StepPermit(grant.FirstId + i, askedAt, _time));
                After(Tick * (1 + (2 * silo)), () => Ask(silo));
            });
        }

        private void Call(int silo, StepPermit permit)
        {
            _granted[silo].Add(permit);
            After(Lag(250), () =>
            {
                if (!permit.TryUse()) return;

                After(Lag((int)(PermitPool.Transit / Tick)), () =>
                {
                    Arrivals.Add((silo, _now));
                    if (!Happens(oneIn: 5)) After(Lag(200), permit.NoteAnswer);
                });
            });
        }
    }
}
