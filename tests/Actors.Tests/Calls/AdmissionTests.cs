using Actors.Calls;
using Actors.Security;
using Actors.Tests.Leaders;
using Actors.Tests.Support;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Calls;

/// <summary>Who is sent, who waits and who is refused. The test answers each call itself, on a clock of its own.</summary>
public sealed class AdmissionTests
{
    private const int Usual = ConcurrencyLimit.Usual;

    private static readonly ActorsClientOptions Settings = new() { CallTimeout = TimeSpan.FromSeconds(20) };

    private readonly FakeTimeProvider _time = new();
    private readonly Admission _admission;
    private int _keys;

    public AdmissionTests() => _admission = new Admission(Settings, _time);

    [Fact]
    public async Task A_quick_answer_lets_two_waiting_calls_in()
    {
        var (sent, waiting) = (Send(Usual), Send(3));
        Assert.DoesNotContain(waiting, call => call.IsSent);

        await sent[0].AnswerAsync();

        await Eventually.HoldsAsync(() => waiting[0].IsSent && waiting[1].IsSent);
        Assert.False(waiting[2].IsSent);
    }

    [Fact]
    public async Task A_burst_waits_however_large_it_is()
    {
        await Send(1)[0].AnswerAsync();

        var burst = Send(5000);

        Assert.DoesNotContain(burst, call => call.Result.IsCompleted);
    }

    [Fact]
    public async Task The_answers_that_a_failover_has_delayed_get_no_call_refused()
    {
        var stuck = Send(Usual);
        _time.Advance(TimeSpan.FromSeconds(9));
        Send(1000);

        _admission.NoteFailover();
        foreach (var call in stuck) await call.AnswerAsync();
        _time.Advance(TimeSpan.FromSeconds(1.1));

        Assert.DoesNotContain(Send(100), call => call.Result.IsCompleted);
    }

    [Fact]
    public async Task New_work_is_refused_at_once_behind_a_long_queue_that_has_lasted()
    {
        await OverloadAsync();

        var call = Send(1)[0];

        var refused = await Assert.ThrowsAsync<ActorsException>(() => call.Result.WaitAsync(TimeSpan.Zero, Cancel));
        Assert.Equal((ActorsErrorCode.Overloaded, "1", false), (refused.Code, refused.Refusal.Facts["retryAfterSeconds"], call.IsSent));
    }

    [Theory]
    [InlineData(1.5, false)]
    [InlineData(10.5, true)]
    public async Task The_tasks_of_a_burst_can_make_further_calls_for_a_while(double seconds, bool isRefused)
    {
        var first = Send(Usual);
        _time.Advance(TimeSpan.FromSeconds(0.5));
        Send(1);
        _time.Advance(TimeSpan.FromSeconds(0.9));
        Send(1000);
        _time.Advance(TimeSpan.FromSeconds(seconds - 0.9));
        await first[0].AnswerAsync();

        Assert.Equal(isRefused, _admission.Check() is not null);
    }

    [Fact]
    public async Task Calls_to_a_part_that_is_down_soon_leave_room_for_the_others()
    {
        await Send(1)[0].AnswerAsync();
        var stuck = Send(4 * Usual);

        _time.Advance(TimeSpan.FromSeconds(0.6));

        // Each has left its own place, and one more.
        await Eventually.HoldsAsync(() => stuck[(3 * Usual) - 1].IsSent);
        Assert.False(stuck[3 * Usual].IsSent);
    }

    [Fact]
    public void Nothing_is_refused_early_while_nothing_is_answered()
    {
        Send(100);
        _time.Advance(TimeSpan.FromSeconds(1.5));
        Send(1000);

        Assert.Null(_admission.Check());
    }

    [Fact]
    public async Task A_hot_record_neither_delays_the_others_nor_gets_them_refused()
    {
        var hot = await OverloadAsync(key: "hot");

        var (more, other) = (Send(1, "hot")[0], Send(1)[0]);
        await hot[1].AnswerAsync();
        await hot[2].AnswerAsync();

        Assert.True(more.Result.IsFaulted);
        await Eventually.HoldsAsync(() => other.IsSent);
    }

    [Fact]
    public async Task A_batch_is_judged_by_the_queues_of_its_own_records()
    {
        await OverloadAsync(key: "hot");
        var hot = new CallTarget("counter", "hot");

        Assert.NotNull(_admission.Check(hot, new CallTarget("counter", "other")));
        Assert.Null(_admission.Check([hot, .. Enumerable.Range(0, 31).Select(other => new CallTarget("counter", $"{other}"))]));
    }

    [Fact]
    public async Task A_late_answer_also_shows_that_only_a_part_is_down()
    {
        var (healthy, stuck) = (Send(1)[0], Send(4 * Usual));
        _time.Advance(TimeSpan.FromSeconds(0.3));
        await healthy.AnswerAsync();

        _time.Advance(TimeSpan.FromSeconds(2.1));

        await Eventually.HoldsAsync(() => stuck[(3 * Usual) - 1].IsSent);
    }

    [Fact]
    public async Task Calls_that_get_no_answer_give_up_their_places()
    {
        Send(Usual);
        var healthy = Send(1)[0];

        _time.Advance(TimeSpan.FromSeconds(2.1));

        await Eventually.HoldsAsync(() => healthy.IsSent);
    }

    [Fact]
    public async Task A_call_that_has_waited_too_long_is_refused_and_never_sent()
    {
        var last = Send(2000)[^1];

        _time.Advance(Settings.CallTimeout / 2);

        var refused = await Assert.ThrowsAsync<ActorsException>(() => last.Result.WaitAsync(Eventually.DefaultTimeout, Cancel));
        Assert.Equal((ActorsErrorCode.Overloaded, false), (refused.Code, last.IsSent));
    }

    [Fact]
    public async Task A_cancelled_call_leaves_the_queue()
    {
        var sent = Send(Usual);
        using var cancel = new CancellationTokenSource();
        var cancelled = new Call(_admission, new CallTarget("counter", "cancelled"), cancel.Token);
        var next = Send(1)[0];
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.Result.WaitAsync(Eventually.DefaultTimeout, Cancel));

        // A failure does not raise the limit, so it frees one place.
        await sent[0].FailAsync();

        await Eventually.HoldsAsync(() => next.IsSent);
        Assert.False(cancelled.IsSent);
    }

    [Fact]
    public async Task Tokens_and_work_that_was_accepted_before_need_no_place()
    {
        await OverloadAsync();

        var token = new Call(_admission, new CallTarget(AccessToken.TypeName, "t"), Cancel);
        Admission.Exempt();

        Assert.Equal((true, true), (token.IsSent, Send(1)[0].IsSent));
    }

    [Theory]
    [InlineData(0.1, 2)]
    [InlineData(0.5, 1)]
    public async Task A_call_is_not_repeated_after_one_attempt_timeout_while_answers_are_late(double otherSeconds, int attempts)
    {
        var other = Send(1)[0];
        _time.Advance(TimeSpan.FromSeconds(otherSeconds));
        await other.AnswerAsync();
        await using var running = new RunningTime();
        var calls = new GrainCalls(FakeGrainFactory.For(new FakeLeaderGrain()), Options.Create(Settings), running.Clock)
        {
            Admission = _admission,
        };
        var sent = 0;

        await _admission.RunAsync(new CallTarget("counter", "slow"), () => calls.InvokeAsync(AttemptAsync, true, Cancel), Cancel);

        Assert.Equal(attempts, sent);

        async Task<int> AttemptAsync(CancellationToken attempt)
        {
            if (++sent == 1) await Task.Delay(TimeSpan.FromSeconds(3), running.Clock, Cancel);
            return 0;
        }
    }

    [Theory]
    [InlineData(0.1, 101)]
    [InlineData(0.3, 96)]
    [InlineData(2.1, 50)]
    public void The_limit_follows_the_time_of_an_answer(double seconds, int expected)
    {
        var limit = RaisedLimit();

        limit.OnAnswered(TimeSpan.FromSeconds(seconds), othersWait: true);

        Assert.Equal(expected, limit.Value);
    }

    [Theory]
    [InlineData(1, Usual)]
    [InlineData(3, 8)]
    public void Only_answers_that_take_seconds_bring_the_limit_below_the_usual_one(int seconds, int expected)
    {
        var limit = RaisedLimit();

        for (var answer = 0; answer < 100; answer++) limit.OnAnswered(TimeSpan.FromSeconds(seconds), othersWait: true);

        Assert.Equal(expected, limit.Value);
    }

    [Fact]
    public void A_limit_that_is_not_used_falls_back()
    {
        var limit = RaisedLimit();
        limit.AdvanceTo(TimeSpan.FromSeconds(0.5), inProgress: 80);

        limit.AdvanceTo(TimeSpan.FromSeconds(1), inProgress: 0);

        Assert.Equal(80, limit.Value);
    }

    private static ConcurrencyLimit RaisedLimit()
    {
        var limit = new ConcurrencyLimit(Settings.AttemptTimeout);
        limit.AdvanceTo(TimeSpan.Zero, inProgress: 0);
        for (var answer = Usual; answer < 100; answer++) limit.OnAnswered(TimeSpan.Zero, othersWait: true);
        return limit;
    }

    /// <summary>Calls have waited for over a second, a thousand more have come, and one was answered.</summary>
    private async Task<Call[]> OverloadAsync(string? key = null)
    {
        var calls = Send(100, key);
        _time.Advance(TimeSpan.FromSeconds(1.5));
        Send(1000, key);
        await calls[0].AnswerAsync();
        return calls;
    }

    private Call[] Send(int count, string? key = null)
        => [.. Enumerable.Range(0, count).Select(_ => new Call(_admission, new CallTarget("counter", key ?? $"{++_keys}"), Cancel))];

    private sealed class Call
    {
        private readonly TaskCompletionSource<int> _answer = new();
        private volatile bool _isSent;

        internal Call(Admission admission, CallTarget target, CancellationToken cancellationToken)
            => Result = admission.RunAsync(target, SendAsync, cancellationToken);

        internal Task Result { get; }

        internal bool IsSent => _isSent;

        internal Task AnswerAsync()
        {
            _answer.SetResult(0);
            return Result.WaitAsync(Eventually.DefaultTimeout, Cancel);
        }

        internal Task<ActorsException> FailAsync()
        {
            _answer.SetException(new ActorsException(new Refusal(ActorsErrorCode.Unavailable, "No answer.")));
            return Assert.ThrowsAsync<ActorsException>(() => Result.WaitAsync(Eventually.DefaultTimeout, Cancel));
        }

        private Task<int> SendAsync()
        {
            _isSent = true;
            return _answer.Task;
        }
    }
}
