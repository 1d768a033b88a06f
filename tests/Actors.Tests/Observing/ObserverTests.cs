using System.Threading.Channels;
using Actors.Records;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Observing;

/// <summary>The client's observers, with a grain whose replies the test writes.</summary>
public sealed class ObserverTests
{
    private static readonly ActorsException Unavailable = new(new Refusal(ActorsErrorCode.Unavailable, "No response."));

    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedRecord _record = new("scripted/1");
    private readonly Observers<string> _observers;

    public ObserverTests() => _observers = new Observers<string>(_time);

    [Fact]
    public async Task A_slow_reader_gets_the_newest_state()
    {
        await using var slow = await JoinAsync(version: 1);
        await ReplyAsync(seen: 1, version: 2);
        await ReplyAsync(seen: 2, version: 3);
        await _record.NextCallAsync();

        Assert.Equal("v3", await slow.NextAsync());
    }

    [Fact]
    public async Task A_reader_that_joins_during_a_read_waits_for_the_next_one()
    {
        await using var early = Observe();
        var first = early.NextAsync();
        var read = await _record.NextCallAsync();
        await using var late = Observe();
        var second = late.NextAsync();

        read.Reply.SetResult(Version(1));
        Assert.Equal("v1", await first);
        await ReplyAsync(seen: null, version: 2);
        Assert.Equal("v2", await second);
    }

    [Fact]
    public async Task A_reader_that_joins_ends_the_wait_and_the_others_get_no_repeat()
    {
        await using var early = await JoinAsync(version: 1);
        await _record.NextCallAsync();
        await using var late = await JoinAsync(version: 1);
        var next = early.NextAsync();

        await ReplyAsync(seen: 1, version: 2);
        Assert.Equal("v2", await next);
    }

    [Fact]
    public async Task A_version_that_a_restore_has_lost_ends_the_reader_also_after_a_deletion()
    {
        await using var reader = await JoinAsync(version: 5);
        (await _record.NextCallAsync()).Reply.SetResult(Observation<string>.Absent);
        Assert.Null(await reader.NextAsync());
        await ReplyAsync(seen: 0, version: 4);

        Assert.Equal(ActorsErrorCode.VersionAhead, await reader.FailureAsync());
    }

    [Fact]
    public async Task A_purge_drops_the_state_that_a_slow_reader_has_not_read()
    {
        await using var slow = await JoinAsync(version: 1);
        await ReplyAsync(seen: 1, version: 2);
        (await _record.NextCallAsync()).Reply.SetException(new ActorsException(new Refusal(ActorsErrorCode.Purged, "Purged.")));
        await Eventually.HoldsAsync(() => _observers.Count == 0);

        Assert.Equal(ActorsErrorCode.Purged, await slow.FailureAsync());
    }

    [Fact]
    public async Task Two_failed_reads_are_hidden_and_the_third_in_a_row_ends_the_reader()
    {
        await using var reader = await JoinAsync(version: 1);
        await FailAsync(reads: 2);
        await ReplyAsync(seen: null, version: 2);
        await ReplyAsync(seen: 2, version: 2);
        Assert.Equal("v2", await reader.NextAsync());

        await FailAsync(reads: 3);
        Assert.Equal(ActorsErrorCode.Unavailable, await reader.FailureAsync());
    }

    [Fact]
    public async Task Records_that_have_lost_their_silo_are_read_a_few_at_a_time()
    {
        var records = Enumerable.Range(0, Observers<string>.RecoveriesMax + 1).Select(index => new ScriptedRecord($"{index}")).ToList();
        List<Task<Call>> reads = [];
        foreach (var record in records)
        {
            await Task.WhenAll(reads).WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);
            _observers.Join(record, seenVersion: null);
            (await record.NextCallAsync()).Reply.SetResult(Version(1));
            (await record.NextCallAsync()).Reply.SetException(new TimeoutException());
            reads.Add(record.NextCallAsync());
        }

        await Task.Delay(TimeSpan.FromMilliseconds(50), TestContext.Current.CancellationToken);
        Assert.False(reads[^1].IsCompleted);
        (await reads[0]).Reply.SetResult(Version(1));
        Assert.Null((await reads[^1]).Seen);
    }

    private static Observation<string> Version(long version) => new($"v{version}", version);

    private Follower<string?> Observe()
        => Observer<string>.ReadAllAsync(() => _observers.Join(_record, seenVersion: null), default, CancellationToken.None).Follow();

    private async Task<Follower<string?>> JoinAsync(long version)
    {
        var reader = Observe();
        var first = reader.NextAsync();
        await ReplyAsync(seen: null, version);
        Assert.Equal($"v{version}", await first);
        return reader;
    }

    private async Task ReplyAsync(long? seen, long version)
    {
        var call = await _record.NextCallAsync();
        Assert.Equal(seen, call.Seen);
        call.Reply.SetResult(Version(version));
    }

    /// <summary>Fails the wait, and the reads that follow it.</summary>
    private async Task FailAsync(int reads)
    {
        (await _record.NextCallAsync()).Reply.SetException(new TimeoutException());
        for (var failure = 0; failure < reads; failure++) (await _record.NextCallAsync()).Reply.SetException(Unavailable);
    }

    private Task AdvanceUntilAsync(Task task, TimeSpan step) => Eventually.StepAsync(() => task.IsCompleted, () =>
    {
        _time.Advance(step);
        return Task.CompletedTask;
    });

    private sealed record Call(long? Seen, TaskCompletionSource<Observation<string>?> Reply);

    private sealed class ScriptedRecord(string name) : IObservedRecord<string>
    {
        private readonly Channel<Call> _calls = Channel.CreateUnbounded<Call>();

        public string Name => name;

        internal Task<Call> NextCallAsync() => _calls.Reader.ReadAsync().AsTask().WaitAsync(Eventually.DefaultTimeout);

        public Task<Observation<string>?> WaitAsync(long seenVersion, CancellationToken cancellationToken)
            => CallAsync(seenVersion).WaitAsync(cancellationToken);

        public async Task<Observation<string>> ReadAsync(CancellationToken cancellationToken) => (await CallAsync(seen: null))!;

        public Refusal? RefuseAbsence() => null;

        public ActorsException ExceptionOf(Refusal refusal) => new(refusal);

        private Task<Observation<string>?> CallAsync(long? seen)
        {
            var call = new Call(seen, new(TaskCreationOptions.RunContinuationsAsynchronously));
            _calls.Writer.TryWrite(call);
            return call.Reply.Task;
        }
    }
}
