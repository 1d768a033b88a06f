using System.Collections.Concurrent;
using Actors.Entities;
using Actors.Entities.Reads;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Entities.Reads;

public sealed class BatchTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ConcurrentQueue<int> _sent = new();

    [Theory]
    [InlineData(ActorsErrorCode.OutcomeUnknown)]
    [InlineData(ActorsErrorCode.Overloaded)]
    [InlineData(ActorsErrorCode.StateUnreadable)]
    [InlineData(ActorsErrorCode.UnknownEntityType)]
    public async Task An_unsettled_command_holds_back_only_the_later_ones_of_its_entity(ActorsErrorCode code)
    {
        var outcomes = await RunAsync([[0, 2, 3], [1, 4]], index => index == 2 ? throw Error(code) : 1);

        Assert.Equal([null, null, code, ActorsErrorCode.NotAttempted, null], outcomes.Select(outcome => outcome.Error?.Code));
        Assert.DoesNotContain(3, _sent);
    }

    [Fact]
    public async Task A_refusal_holds_back_nothing()
    {
        var outcomes = await RunAsync([[0, 1]], index => index == 0 ? throw Error(ActorsErrorCode.CommandRefused) : 7);

        Assert.Throws<ActorsException>(() => outcomes[0].Value);
        Assert.Equal(7, outcomes[1].Value);
    }

    [Fact]
    public async Task An_unexpected_exception_is_the_outcome_of_its_item()
    {
        var outcomes = await RunAsync([[0], [1]], index => index == 0 ? throw new FormatException() : 7);

        Assert.Equal(ActorsErrorCode.OutcomeUnknown, outcomes[0].Error!.Code);
        Assert.IsType<FormatException>(outcomes[0].Error!.InnerException);
        Assert.Equal(7, outcomes[1].Value);
    }

    [Fact]
    public async Task No_item_starts_after_the_time_limit()
    {
        var outcomes = await RunAsync([[0, 1, 2]], _ =>
        {
            _time.Advance(TimeSpan.FromSeconds(20));
            return 1;
        });

        Assert.Equal([0, 1], _sent);
        Assert.True(outcomes[2].Error!.IsTransient);
    }

    [Fact]
    public async Task Large_results_end_the_batch()
    {
        var outcomes = await RunAsync([.. Enumerable.Range(0, 1000).Select(index => new[] { index })], _ => 1024 * 1024);

        Assert.InRange(_sent.Count, 8, 8 + Batch.Concurrency);
        Assert.Equal(1000 - _sent.Count, outcomes.Count(outcome => outcome.Error?.Code == ActorsErrorCode.NotAttempted));
    }

    [Fact]
    public void An_endless_batch_is_refused()
    {
        var refused = Assert.Throws<ActorsException>(() => Batch.Take(Enumerable.InfiniteSequence(0, 1).Select(_ => "item")));

        Assert.Equal(ActorsErrorCode.TooLarge, refused.Code);
    }

    private static ActorsException Error(ActorsErrorCode code) => new(new Refusal(code, "No."));

    /// <summary>An item's result is also its size.</summary>
    private Task<BatchOutcome<int>[]> RunAsync(int[][] sequences, Func<int, int> send)
    {
        var cancel = TestContext.Current.CancellationToken;
        var batch = new Batch<int>(SendAsync, size => size, TimeSpan.FromSeconds(30), _time);
        return batch.RunAsync(sequences, cancel).WaitAsync(Eventually.DefaultTimeout, cancel);

        async Task<int> SendAsync(int index, CancellationToken cancellationToken)
        {
            _sent.Enqueue(index);
            await Task.Yield();
            return send(index);
        }
    }
}
