using Actors.Calls;
using Actors.Records;
using Actors.Subscriptions;
using Actors.Tests.Leaders;
using Actors.Tests.Support;
using Microsoft.Extensions.Options;
using Orleans.Serialization;

namespace Actors.Tests.Calls;

/// <summary>What a call makes of an attempt that failed: repeat it, or say truly what is known.</summary>
[Collection(LongestFirst.Mark + nameof(GrainCallsTests))]
public sealed class GrainCallsTests : IAsyncDisposable
{
    private readonly RunningTime _time = new();
    private readonly GrainCalls _calls;
    private int _attempts;

    public GrainCallsTests() => _calls = Create(callTimeout: TimeSpan.FromSeconds(2), attemptTimeout: TimeSpan.FromMilliseconds(100));

    public static TheoryData<Exception> EndsOfASilosWork =>
    [
        new TimeoutException(),
        new SiloUnavailableException(),
        new OrleansException("The message was rejected."),
        new OperationCanceledException(),
        new TaskCanceledException(),
        new ObjectDisposedException("IServiceProvider"),
        new RecordFaultException(ActorsErrorCode.OutcomeUnknown, "Unknown."),
    ];

    public ValueTask DisposeAsync() => _time.DisposeAsync();

    [Theory]
    [MemberData(nameof(EndsOfASilosWork))]
    public async Task A_repeatable_call_is_repeated_whatever_ended_the_silos_work(Exception ending)
    {
        Assert.Equal(2, await _calls.InvokeAsync(_ => FailFirstAsync(ending), repeatable: true, Cancel));
    }

    [Theory]
    [MemberData(nameof(EndsOfASilosWork))]
    public async Task A_call_that_may_not_be_repeated_is_unknown_after_one_attempt(Exception ending)
    {
        var fault = await Assert.ThrowsAsync<ActorsException>(() => _calls.InvokeAsync(_ => FailFirstAsync(ending), repeatable: false, Cancel));
        Assert.Equal((ActorsErrorCode.OutcomeUnknown, 1), (fault.Code, _attempts));
    }

    [Fact]
    public async Task A_definite_nothing_happened_is_repeated_in_any_case()
    {
        Assert.Equal(2, await _calls.InvokeAsync(_ => FailFirstAsync(new RecordFaultException(ActorsErrorCode.Fenced, "Fenced.")), repeatable: false, Cancel));
    }

    [Fact]
    public async Task Too_much_to_do_is_told_at_once_and_as_nothing_happened()
    {
        var fault = await Assert.ThrowsAsync<ActorsException>(() => _calls.InvokeAsync(_ => FailFirstAsync(Overloaded()), repeatable: true, Cancel));
        Assert.Equal((ActorsErrorCode.Overloaded, "1", 1), (fault.Code, fault.Refusal.Facts["retryAfterSeconds"], _attempts));
    }

    [Fact]
    public async Task Too_much_to_do_is_waited_for_by_a_call_that_waits()
    {
        Assert.Equal(2, await _calls.InvokeAsync(_ => FailFirstAsync(Overloaded()), repeatable: false, Cancel, wait: TimeSpan.FromSeconds(1)));
    }

    [Theory]
    [InlineData(ActorsErrorCode.Overloaded)]
    [InlineData(ActorsErrorCode.RowHeld)]
    [InlineData(ActorsErrorCode.Fenced)]
    public async Task That_nothing_was_done_is_not_told_after_an_attempt_that_may_have_been_carried_out(ActorsErrorCode code)
    {
        var fault = await Assert.ThrowsAsync<ActorsException>(() => _calls.InvokeAsync(
            _ => Task.FromException<int>(_attempts++ == 0 ? new TimeoutException() : new RecordFaultException(code, "Nothing was done.")), repeatable: true, Cancel));
        Assert.Equal((ActorsErrorCode.OutcomeUnknown, code == ActorsErrorCode.RowHeld), (fault.Code, fault.Refusal.Detail.Contains("holds the row", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(ActorsErrorCode.Overloaded)]
    [InlineData(ActorsErrorCode.RowHeld)]
    public async Task A_call_is_repeated_if_it_is_not_taken_after_an_attempt_that_may_have_been_carried_out(ActorsErrorCode code)
    {
        Exception[] endings = [new TimeoutException(), new RecordFaultException(code, "Nothing was done.")];
        Assert.Equal(3, await _calls.InvokeAsync(
            _ => _attempts < endings.Length ? Task.FromException<int>(endings[_attempts++]) : Task.FromResult(++_attempts), repeatable: true, Cancel));
    }

    [Fact]
    public async Task An_attempt_that_is_not_answered_is_made_again_if_it_may_be()
    {
        var calls = Create(callTimeout: TimeSpan.FromMinutes(5), attemptTimeout: TimeSpan.FromMilliseconds(50));
        Assert.Equal(3, await calls.InvokeAsync(UnansweredTwiceAsync, repeatable: true, Cancel));
        Assert.Equal(3, _attempts);

        async Task<int> UnansweredTwiceAsync(CancellationToken attempt)
        {
            if (++_attempts < 3) await Task.Delay(Timeout.Infinite, attempt);
            return _attempts;
        }
    }

    [Fact]
    public async Task A_list_that_takes_longer_than_an_attempt_is_not_begun_again()
    {
        var calls = Create(callTimeout: TimeSpan.FromMinutes(5), attemptTimeout: TimeSpan.FromMilliseconds(50));
        Assert.Equal([2], (await calls.ListAsync(FailFirstAndTakeLongAsync, Cancel)).Items);

        async Task<Page<int>> FailFirstAndTakeLongAsync(CancellationToken attempt)
        {
            if (++_attempts == 1) throw new RecordFaultException(ActorsErrorCode.Fenced, "Fenced.");
            await Task.Delay(TimeSpan.FromMilliseconds(500), _time.Clock, attempt);
            return new Page<int>([_attempts]);
        }
    }

    [Fact]
    public async Task An_attempt_that_is_not_answered_is_waited_for_if_it_may_not_be_repeated()
    {
        var fault = await Assert.ThrowsAsync<ActorsException>(() => _calls.InvokeAsync<int>(
            async attempt =>
            {
                _attempts++;
                await Task.Delay(Timeout.Infinite, attempt);
                return 0;
            },
            repeatable: false,
            Cancel));
        Assert.Equal((ActorsErrorCode.OutcomeUnknown, 1), (fault.Code, _attempts));
    }

    [Fact]
    public async Task A_call_that_is_cancelled_by_its_caller_ends_as_cancelled()
    {
        using var caller = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var call = _calls.InvokeAsync<int>(
            async attempt =>
            {
                _attempts++;
                await Task.Delay(Timeout.Infinite, attempt);
                return 0;
            },
            repeatable: true,
            caller.Token);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        Assert.Equal(1, _attempts);
    }

    [Fact]
    public async Task A_call_that_hangs_beyond_the_deadline_is_unknown()
    {
        var fault = await Assert.ThrowsAsync<ActorsException>(
            () => _calls.InvokeAsync<int>(_ => new TaskCompletionSource<int>().Task, repeatable: true, Cancel));
        Assert.Equal(ActorsErrorCode.OutcomeUnknown, fault.Code);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_answer_that_waits_at_a_breakpoint_is_waited_for(bool repeatable)
    {
        var calls = Create(callTimeout: TimeSpan.FromMilliseconds(200), attemptTimeout: TimeSpan.FromMilliseconds(50), debugged: true);
        Assert.Equal(1, await calls.InvokeAsync(StopAtBreakpointAsync, repeatable, Cancel));

        async Task<int> StopAtBreakpointAsync(CancellationToken attempt)
        {
            _attempts++;
            await Task.Delay(TimeSpan.FromSeconds(2), _time.Clock, attempt);
            return _attempts;
        }
    }

    [Fact]
    public async Task A_failure_still_ends_a_call_while_a_debugger_is_attached()
    {
        var calls = Create(callTimeout: TimeSpan.FromMilliseconds(200), attemptTimeout: TimeSpan.FromMilliseconds(50), debugged: true);
        var fault = await Assert.ThrowsAsync<ActorsException>(
            () => calls.InvokeAsync(_ => Task.FromException<int>(new TimeoutException()), repeatable: true, Cancel));
        Assert.Equal(ActorsErrorCode.OutcomeUnknown, fault.Code);
    }

    [Theory]
    [MemberData(nameof(EndsOfASilosWork))]
    public async Task A_question_is_asked_again_and_one_that_nobody_answers_leaves_nothing_unknown(Exception ending)
    {
        Assert.Equal(2, await _calls.ReadAsync(_ => FailFirstAsync(ending), Cancel));
        var fault = await Assert.ThrowsAsync<ActorsException>(() => _calls.ReadAsync(_ => Task.FromException<int>(ending), Cancel));
        var silence = await Assert.ThrowsAsync<ActorsException>(() => _calls.ReadAsync(_ => new TaskCompletionSource<int>().Task, Cancel));
        Assert.Equal((ActorsErrorCode.Unavailable, ActorsErrorCode.Unavailable), (fault.Code, silence.Code));
    }

    [Fact]
    public async Task A_silo_of_an_incompatible_version_is_named_as_such()
    {
        foreach (var ending in new Exception[] { new TypeLoadException("Unable to resolve type alias."), new SerializerException("Unknown type.") })
        {
            var command = await Assert.ThrowsAsync<ActorsException>(() => _calls.InvokeAsync(_ => Task.FromException<int>(ending), repeatable: true, Cancel));
            var question = await Assert.ThrowsAsync<ActorsException>(() => _calls.ReadAsync(_ => Task.FromException<int>(ending), Cancel));
            Assert.Equal((ActorsErrorCode.OutcomeUnknown, ActorsErrorCode.Unavailable), (command.Code, question.Code));
            Assert.Contains("Use the same version of its packages", command.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_fault_of_the_callers_own_is_thrown_as_it_is()
    {
        await Assert.ThrowsAsync<FormatException>(() => _calls.InvokeAsync(_ => FailFirstAsync(new FormatException()), repeatable: true, Cancel));
        Assert.Equal(1, _attempts);
    }

    [Theory]
    [InlineData("wait")]
    [InlineData("list")]
    [InlineData("command")]
    public async Task A_call_without_an_answer_is_sent_again_as_soon_as_a_silo_is_lost(string kind)
    {
        var calls = Create(callTimeout: TimeSpan.FromMinutes(5), attemptTimeout: TimeSpan.FromMinutes(5));
        calls.Losses = new SiloLosses();
        var call = kind switch
        {
            "wait" => calls.ReadAsync(LoseFirstAsync, Cancel, wait: TimeSpan.FromSeconds(5)),
            "list" => calls.ListAsync(LoseFirstAsync, Cancel),
            _ => calls.InvokeAsync(LoseFirstAsync, repeatable: true, Cancel),
        };

        calls.Losses.NotifyGatewayCountChanged(2, 3, connectionRecovered: false);

        Assert.Equal([2], (await call.WaitAsync(Eventually.DefaultTimeout, Cancel)).Items);
    }

    [Fact]
    public async Task The_loss_of_a_silo_does_not_end_a_call_that_may_not_be_repeated()
    {
        _calls.Losses = new SiloLosses();
        var call = _calls.InvokeAsync(AnswerLateAsync, repeatable: false, Cancel);

        _calls.Losses.Announce();

        Assert.Equal(1, await call);

        async Task<int> AnswerLateAsync(CancellationToken attempt)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(500), _time.Clock, attempt);
            return ++_attempts;
        }
    }

    [Fact]
    public async Task A_wait_that_is_lost_without_a_word_is_sent_again_within_the_calls_time()
        => Assert.Equal([2], (await _calls.ReadAsync(LoseFirstAsync, Cancel, wait: TimeSpan.FromMilliseconds(200))).Items);

    [Fact]
    public async Task A_first_attempt_that_waits_is_cancelled_when_it_is_given_up()
    {
        List<CancellationToken> tokens = [];

        await _calls.ReadAsync(NoteAsync, Cancel, wait: TimeSpan.FromMilliseconds(200));

        Assert.Equal([true, false], tokens.Select(token => token.IsCancellationRequested));

        Task<Page<int>> NoteAsync(CancellationToken attempt)
        {
            tokens.Add(attempt);
            return LoseFirstAsync(attempt);
        }
    }

    [Fact]
    public async Task The_attempts_of_a_pull_have_one_id_and_are_numbered()
    {
        var grain = new StallingPullGrain();
        var options = Options.Create(new ActorsClientOptions { AttemptTimeout = TimeSpan.FromMilliseconds(100) });
        var subscriptions = new SubscriptionClient(new GrainCalls(FakeGrainFactory.For(grain), options, _time.Clock), _time.Clock);

        await subscriptions.PullAsync("orders", cancellationToken: Cancel);

        var pull = grain.Attempts[0].Pull;
        Assert.Equal([(pull, 1), (pull, 2)], grain.Attempts.Select(take => (take.Pull, take.Attempt)));
    }

    [Fact]
    public async Task A_method_that_keeps_throwing_timeouts_is_repeated_with_growing_delays()
    {
        var call = _calls.InvokeMethodAsync(FailAsync, responseTimeout: TimeSpan.FromSeconds(1), Cancel);

        Assert.Equal(ActorsErrorCode.OutcomeUnknown, (await Assert.ThrowsAsync<ActorsException>(() => call)).Code);
        Assert.InRange(_attempts, 2, 30);

        Task<int> FailAsync(CancellationToken attempt) => Task.FromException<int>(new TimeoutException($"Attempt {++_attempts}."));
    }

    [Fact]
    public async Task Attempts_that_are_rejected_at_once_do_not_lengthen_the_limit_of_later_ones()
    {
        var calls = Create(callTimeout: TimeSpan.FromSeconds(10), attemptTimeout: TimeSpan.FromMilliseconds(100));

        Assert.Equal(14, await calls.InvokeAsync(RejectAndLoseAsync, repeatable: true, Cancel));

        Task<int> RejectAndLoseAsync(CancellationToken attempt) => ++_attempts switch
        {
            < 13 => Task.FromException<int>(new OrleansException("The message was rejected.")),
            13 => new TaskCompletionSource<int>().Task,
            _ => Task.FromResult(_attempts),
        };
    }

    private Task<Page<int>> LoseFirstAsync(CancellationToken attempt)
        => ++_attempts == 1 ? new TaskCompletionSource<Page<int>>().Task : Task.FromResult(new Page<int>([_attempts]));

    private GrainCalls Create(TimeSpan callTimeout, TimeSpan attemptTimeout, bool debugged = false) => new(
        FakeGrainFactory.For(new FakeLeaderGrain()),
        Options.Create(new ActorsClientOptions { CallTimeout = callTimeout, AttemptTimeout = attemptTimeout }),
        _time.Clock)
    {
        IsDebugged = () => debugged,
    };

    private static RecordFaultException Overloaded() => new(ActorsErrorCode.Overloaded, "Too much.");

    private Task<int> FailFirstAsync(Exception ending) => ++_attempts == 1 ? Task.FromException<int>(ending) : Task.FromResult(_attempts);

    /// <summary>Never answers the first request for events.</summary>
    private sealed class StallingPullGrain : IPullGrain
    {
        internal List<TakeEvents> Attempts { get; } = [];

        public Task<PulledEvents> TakeAsync(TakeEvents command, CancellationToken cancellationToken)
        {
            Attempts.Add(command);
            return Attempts.Count == 1 ? new TaskCompletionSource<PulledEvents>().Task : Task.FromResult(new PulledEvents([]));
        }

        public Task<OfferReply> OfferAsync(OfferEvent command, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<int> AcknowledgeAsync(AcknowledgeEvents command, CancellationToken cancellationToken)
            => throw new NotSupportedException();
    }
}
