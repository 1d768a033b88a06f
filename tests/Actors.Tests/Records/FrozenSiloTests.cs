using Actors.Records;
using Actors.Storage;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Records;

/// <summary>Time passes while a cell waits for its database: the process is frozen, or a test moves the clock. Nothing gets late.</summary>
public sealed class FrozenSiloTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new();
    private readonly CellBench _bench;

    public FrozenSiloTests() => _bench = new CellBench(databaseTime: _time);

    public async ValueTask InitializeAsync() => await _bench.StartAsync();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData(0, 10)]
    [InlineData(4, 10)]
    [InlineData(48, 48)]
    public async Task A_due_time_counts_from_the_decision(int hoursOfCommit, int dueAfterHours)
    {
        var cell = await _bench.ActivateAsync(_time);
        _time.Advance(TimeSpan.FromHours(1));
        var decidedAt = _time.GetUtcNow();
        _bench.Fault(_ =>
        {
            _time.Advance(TimeSpan.FromHours(hoursOfCommit));
            return CommitFault.None;
        });

        await cell.WakeInAsync(TimeSpan.FromHours(10));

        var snapshot = await _bench.Store.ReadAsync(CellBench.Key, TestContext.Current.CancellationToken);
        Assert.Equal(decidedAt.AddHours(dueAfterHours), snapshot.Record!.DueAt);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task A_cell_knows_the_time_and_reads_again_only_if_its_answer_was_old(bool freezesAfterRead, int expectedReads)
    {
        var reads = 0;
        _bench.OnRead(hasRead =>
        {
            if (!hasRead) reads++;
            if (reads == 1 && hasRead == freezesAfterRead) _time.Advance(TimeSpan.FromDays(2));
        });

        var cell = await _bench.ActivateAsync(_time);

        Assert.Equal(_time.GetUtcNow(), await cell.UtcAsync());
        Assert.Equal(expectedReads, reads);
    }

    [Fact]
    public async Task A_cell_knows_the_time_wherever_the_clock_of_a_test_host_jumps_in_its_load()
    {
        var steady = new JumpingClock(_time, jumpsAtReading: null);
        await _bench.ActivateAsync(steady);
        Assert.NotEqual(0, steady.Readings);

        await Assert.AllAsync(Enumerable.Range(1, steady.Readings), async reading =>
        {
            var cell = await _bench.ActivateAsync(new JumpingClock(_time, reading));

            Assert.Equal(_time.GetUtcNow(), await cell.UtcAsync());
        });
    }

    [Fact]
    public async Task A_jump_while_a_read_corrects_the_time_is_not_taken_back()
    {
        var slightly = TimeSpan.FromMilliseconds(10);
        var steady = new JumpingClock(_time, jumpsAtReading: null);
        await ReadBehindAsync(steady);

        await Assert.AllAsync(Enumerable.Range(1, steady.Readings), async reading =>
        {
            var cell = await ReadBehindAsync(new JumpingClock(_time, reading));

            Assert.Equal(_time.GetUtcNow(), await cell.UtcAsync(), slightly);
        });

        async Task<TallyCell> ReadBehindAsync(JumpingClock clock)
        {
            var cell = await _bench.ActivateAsync(clock);
            clock.Behind = slightly;
            await cell.ReadConfirmedAsync();
            return cell;
        }
    }

    [Fact]
    public void The_clock_of_a_local_database_counts_a_freeze_in_its_reading_once()
    {
        var steady = new JumpingClock(_time, jumpsAtReading: null);
        StartAndRead(steady);

        Assert.All(Enumerable.Range(1, steady.Readings), reading =>
        {
            var clock = StartAndRead(new JumpingClock(_time, reading) { Jump = TimeSpan.FromSeconds(5) });

            Assert.Equal(_time.GetUtcNow(), clock.GetUtcNow());
        });

        SlewingTimeProvider StartAndRead(JumpingClock machine)
        {
            var clock = new SlewingTimeProvider(machine);
            _time.Advance(TimeSpan.FromMilliseconds(100));
            clock.GetUtcNow();
            return clock;
        }
    }

    [Theory]
    [InlineData(-1, true, true)]
    [InlineData(-1, false, false)]
    [InlineData(1, true, true)]
    [InlineData(1, false, false)]
    public void Concurrent_reads_leave_the_time_of_the_newest(int setByHours, bool slowSawIt, bool slowEndsFirst)
    {
        var store = new StoreRecords(_bench.Store);
        var commits = new RecordCommits<Tally>(CellBench.Key, store, new RecordType<Tally>(), _time, _ => { }, blocked: null);
        var start = _time.GetUtcNow();
        commits.Start(new RecordSnapshot(null, 0, start), _time.GetTimestamp(), lag: TimeSpan.Zero);
        var delay = TimeSpan.FromSeconds(10);
        _time.Advance(delay);
        var slow = slowSawIt ? start.AddHours(setByHours) : start;
        var newest = start.AddHours(setByHours) + delay;

        if (slowEndsFirst) commits.Clock.Correct(slow, sent: TimeSpan.Zero);
        commits.Clock.Correct(newest, sent: delay);
        if (!slowEndsFirst) commits.Clock.Correct(slow, sent: TimeSpan.Zero);

        Assert.Equal(newest, commits.Now.Utc);
    }

    [Fact]
    public async Task Concurrent_reads_correct_the_time_once()
    {
        var silosClock = new FakeTimeProvider();
        var cell = await _bench.ActivateAsync(silosClock);
        silosClock.Advance(TimeSpan.FromHours(1));
        using var allSent = new ManualResetEventSlim();
        _bench.OnRead(_ => Assert.True(allSent.Wait(Eventually.DefaultTimeout)));

        var reads = Task.WhenAll(cell.ReadConfirmedAsync(), cell.ReadConfirmedAsync(), cell.ReadConfirmedAsync());
        Assert.Equal(silosClock.GetUtcNow(), await cell.UtcAsync());
        allSent.Set();
        await reads;

        Assert.Equal(_time.GetUtcNow(), await cell.UtcAsync());
    }

    private sealed class JumpingClock(FakeTimeProvider time, int? jumpsAtReading) : TimeProvider, ISharedClock
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        internal int Readings { get; private set; }

        internal TimeSpan Jump { get; init; } = TimeSpan.FromDays(2);

        internal TimeSpan Behind { get; set; }

        public override DateTimeOffset GetUtcNow() => Read(time.GetUtcNow);

        public override long GetTimestamp() => Read(time.GetTimestamp) - Behind.Ticks;

        private T Read<T>(Func<T> read)
        {
            Readings++;
            if (Readings == jumpsAtReading) time.Advance(Jump);
            return read();
        }
    }
}
