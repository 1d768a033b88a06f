using Actors.Records;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Records;

/// <summary>Seeded histories in which time passes, the database's clock is set, and reads overlap and answer in any order.</summary>
public sealed class RecordClockTests
{
    private const int Steps = 60;

    private static IEnumerable<History> Histories => Enumerable.Range(0, Effort.Times(300)).Select(seed => new History(seed));

    [Fact]
    public void Corrections_never_move_monotonic_time() => Check(setsClock: true, history => history.Clock.Now.Elapsed == history.Elapsed);

    [Fact]
    public void Slow_reads_do_not_move_a_right_estimate() => Check(setsClock: false, history => history.Error == TimeSpan.Zero);

    [Fact]
    public void Overlapping_reads_correct_one_jump_only_once()
    {
        foreach (var history in Histories)
        {
            history.SetDatabaseClock();
            var jump = history.Error;
            for (var step = 0; step < Steps; step++)
            {
                var before = history.Error.Duration();
                history.Step(setsClock: false);

                var hasOvershot = Math.Sign(history.Error.Ticks) == -Math.Sign(jump.Ticks) && jump != TimeSpan.Zero;
                Assert.False(hasOvershot || history.Error.Duration() > before, $"Seed {history.Seed}, step {step}");
            }
        }
    }

    [Fact]
    public void A_quick_read_makes_the_estimate_right_and_no_older_read_takes_that_back()
    {
        foreach (var history in Histories)
        {
            for (var step = 0; step < Steps; step++) history.Step(setsClock: true);
            history.Pass();
            var wasWrong = history.Error.Duration() > RecordClock.ErrorMax;

            history.Clock.Correct(history.Database, history.Elapsed);
            Assert.True(history.Error.Duration() <= RecordClock.ErrorMax, $"Seed {history.Seed}");
            if (!wasWrong) continue;

            while (history.HasReads) history.Answer();
            Assert.True(history.Error == TimeSpan.Zero, $"Seed {history.Seed}");
        }
    }

    [Theory]
    [InlineData(250, 0)]
    [InlineData(251, 251)]
    public void A_usual_delay_counts_as_none(int passed, int counted)
    {
        var time = new FakeTimeProvider();
        var clock = new RecordClock(time);
        clock.Start(time.GetUtcNow(), time.GetTimestamp(), lag: TimeSpan.Zero);

        time.Advance(TimeSpan.FromMilliseconds(passed));

        Assert.Equal(TimeSpan.FromMilliseconds(counted), clock.DelaySince(TimeSpan.Zero));
    }

    private static void Check(bool setsClock, Func<History, bool> holds)
    {
        foreach (var history in Histories)
        {
            for (var step = 0; step < Steps; step++)
            {
                history.Step(setsClock);
                Assert.True(holds(history), $"Seed {history.Seed}, step {step}");
            }
        }
    }

    private sealed class History
    {
        private readonly FakeTimeProvider _time = new();
        private readonly List<(DateTimeOffset Utc, TimeSpan Sent)> _reads = [];
        private readonly Random _random;

        internal History(int seed)
        {
            (Seed, _random) = (seed, new Random(seed));
            Clock = new RecordClock(_time);
            Clock.Start(Database, _time.GetTimestamp(), lag: TimeSpan.Zero);
        }

        internal int Seed { get; }

        internal RecordClock Clock { get; }

        internal TimeSpan Elapsed { get; private set; }

        internal DateTimeOffset Database { get; private set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        internal TimeSpan Error => Clock.Now.Utc - Database;

        internal bool HasReads => _reads.Count > 0;

        internal void Step(bool setsClock)
        {
            var choice = _random.Next(10);
            if (choice == 0 && setsClock) SetDatabaseClock();
            else if (choice < 5) Read();
            else if (choice < 8 && HasReads) Answer();
            else Pass();
        }

        internal void SetDatabaseClock() => Database += TimeSpan.FromMilliseconds(_random.Next(-20_000, 20_000));

        internal void Pass()
        {
            var span = TimeSpan.FromMilliseconds(_random.Next(1, 2000));
            _time.Advance(span);
            Elapsed += span;
            Database += span;
        }

        internal void Answer()
        {
            var index = _random.Next(_reads.Count);
            Clock.Correct(_reads[index].Utc, _reads[index].Sent);
            _reads.RemoveAt(index);
        }

        private void Read()
        {
            var sent = Elapsed;
            Pass();
            _reads.Add((Database, sent));
        }
    }
}
