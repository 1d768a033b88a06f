using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>Loops in C# on a node. The loop "pin" has batches of three items.</summary>
public sealed class LoopTests(LoopHost host) : IClassFixture<LoopHost>
{
    private static readonly string[] Seats = ["a", "b", "c", "d", "e", "f", "g"];

    private readonly Hall _hall = new();

    [Fact]
    [SecondTier]
    public async Task A_thousand_items_need_one_write_for_each_batch_and_one_entry_of_history()
    {
        var seats = Enumerable.Range(0, SagaRules.ItemsMax).Select(seat => $"{seat}").ToArray();
        _hall.List = (loop, all) => loop == "sell" ? all : [];
        var handle = await host.StartAsync(_hall, seats);
        var first = (await handle.DescribeAsync(Cancel)).Version;

        var saga = await ReachesAsync(handle, SagaStatus.Completed);

        Assert.Equal(seats.Select(seat => $"sell {seat}"), ResultsOf(saga, "sell"));
        Assert.Equal(SagaRules.ItemsMax, _hall.Called("sell").Length);
        Assert.InRange(saga.Version - first, 0, 120);
        Assert.Equal(5, (await handle.HistoryAsync(Cancel)).Length);
    }

    [Fact]
    public async Task An_empty_list_is_done_at_once_with_an_empty_result()
    {
        var saga = await ReachesAsync(await host.StartAsync(_hall), SagaStatus.Completed);

        Assert.Empty(ResultsOf(saga, "pin"));
        Assert.Equal(["pay 0"], _hall.Calls);
    }

    [Fact]
    public async Task Refused_items_and_those_that_never_started_are_not_undone()
    {
        _hall.Answer = call => call == "pin f" ? throw new IOException("The line is dead.") : Hall.Refusing("pin e")(call);
        var handle = await host.StartAsync(_hall, Seats);

        var saga = await ReachesAsync(handle, SagaStatus.Compensated);

        Assert.Equal(("pin", 4, "taken"), (saga.Error?.Step, saga.Error?.Item, saga.Error?.Code));
        Assert.Equal(["free a", "free b", "free c", "free d", "free f in doubt"], _hall.Called("free"));
        var statuses = (await handle.PlanAsync(Cancel)).Steps[1].Items!.Statuses;
        Assert.Equal([4, 6], Enumerable.Range(0, Seats.Length).Where(item => statuses[item] == SagaStepStatus.NotDone));
    }

    [Fact]
    public async Task After_a_complete_loop_each_undo_gets_the_result_of_its_own_item()
    {
        _hall.Answer = Hall.Refusing("pay 7");

        await ReachesAsync(await host.StartAsync(_hall, Seats), SagaStatus.Compensated);

        Assert.Equal(Seats.Select(seat => $"free {seat}"), _hall.Called("free"));
    }

    [Fact]
    public async Task An_item_whose_reply_was_null_is_undone_without_a_result()
    {
        _hall.Answer = call => call == "pin a" ? Task.FromResult<string>(null!) : Hall.Refusing("pay 1")(call);

        await ReachesAsync(await host.StartAsync(_hall, "a"), SagaStatus.Compensated);

        Assert.Equal(["free a in doubt"], _hall.Called("free"));
    }

    [Fact]
    public async Task A_method_that_cannot_read_a_result_makes_the_saga_wait()
    {
        _hall.Answer = Hall.Refusing("pay 1");
        var handle = await host.StartAsync(_hall, "misread");

        var saga = await ReachesAsync(handle, SagaStatus.Waiting);

        Assert.Equal(SagaErrorCodes.Unreadable, saga.Error?.Code);
        await handle.TerminateAsync(cancellationToken: Cancel);
    }

    [Fact]
    public async Task A_cancellation_undoes_the_batch_in_progress_and_starts_no_other()
    {
        var (handle, release) = await StartUntilSecondBatchAsync();

        await handle.CancelAsync(cancellationToken: Cancel);
        release.SetResult("late");

        await ReachesAsync(handle, SagaStatus.Compensated);
        Assert.Equal(["free a", "free b", "free c", "free d", "free e with another result", "free f"], _hall.Called("free"));
        Assert.DoesNotContain("pin g", _hall.Calls);
    }

    [Fact]
    [SecondTier]
    public async Task The_list_stays_as_it_was_over_a_crash_and_is_stored_where_an_earlier_release_cannot_drop_it()
    {
        var (handle, _) = await StartUntilSecondBatchAsync();
        Assert.StartsWith("""{"format":2""", await RowAsync(handle), StringComparison.Ordinal);

        _hall.List = (_, _) => ["other"];
        await host.Node.RestartAsync(crash: true);
        await host.Node.AdvanceAsync(TimeSpan.FromSeconds(6));

        var saga = await ReachesAsync(host.Node.Client.Sagas.Get<Booking>(handle.Id), SagaStatus.Completed);
        Assert.Equal(Seats.Select(seat => $"pin {seat}"), ResultsOf(saga, "pin"));
        Assert.Single(_hall.Called("pin a"));
        Assert.DoesNotContain("\"format\"", await RowAsync(handle), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Items_in_doubt_for_too_long_need_an_operator_and_the_earlier_ones_are_still_undone()
    {
        var (handle, _) = await StartUntilSecondBatchAsync();
        await handle.ActAsync(new ActOnSaga { Verb = SagaVerb.Pause, RequestId = "1" }, Cancel);

        // The batch has the replies of "d" and "f" in memory. If it ended after the cancellation, they would no longer be in doubt.
        await host.Node.RestartAsync();
        await host.Node.AdvanceAsync(StepCall.DoubtMax + TimeSpan.FromHours(1));

        await handle.CancelAsync(cancellationToken: Cancel);
        Assert.Equal(SagaErrorCodes.DoubtExpired, (await ReachesAsync(handle, SagaStatus.Stuck)).Error?.Code);
        await handle.ActAsync(new ActOnSaga { Verb = SagaVerb.Retry, RequestId = "2", NotExecuted = "pin" }, Cancel);

        await ReachesAsync(handle, SagaStatus.Compensated);
        Assert.Equal(["free a", "free b", "free c"], _hall.Called("free"));
    }

    [Fact]
    public async Task An_operator_marks_one_stuck_item_as_done_and_retries_another()
    {
        _hall.Answer = Hall.Refusing("sell b", "sell e");
        var handle = await host.StartAsync(_hall, Seats);
        var stuck = await ReachesAsync(handle, SagaStatus.Stuck);
        Assert.Equal(new SagaItems { Total = 7, Done = 5, Current = 1 }, stuck.Items);

        await handle.ActAsync(new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "1", Result = "\"by hand\"" }, Cancel);
        Assert.Equal(4, (await ReachesAsync(handle, SagaStatus.Stuck)).Error?.Item);
        _hall.Answer = Task.FromResult;
        await handle.RetryAsync(cancellationToken: Cancel);

        var saga = await ReachesAsync(handle, SagaStatus.Completed);
        Assert.Equal(["sell a", "by hand", "sell c", "sell d", "sell e", "sell f", "sell g"], ResultsOf(saga, "sell"));
        Assert.Single(_hall.Called("sell a"));
        Assert.Equal(1, (await handle.HistoryAsync(Cancel)).Single(entry => entry.Op == "mark-done").Item);
    }

    [Fact]
    public async Task A_refused_undo_is_stuck_at_its_item_and_the_others_follow_when_it_is_marked()
    {
        _hall.Answer = Hall.Refusing("pay 7", "free e");
        var handle = await host.StartAsync(_hall, Seats);
        Assert.Equal(new SagaItems { Total = 7, Done = 4, Undone = 3, Current = 4 }, (await ReachesAsync(handle, SagaStatus.Stuck)).Items);

        await handle.ActAsync(new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "1" }, Cancel);

        await ReachesAsync(handle, SagaStatus.Compensated);
        Assert.Equal(Seats.Select(seat => $"free {seat}"), _hall.Called("free"));
    }

    [Fact]
    public async Task A_terminated_saga_shows_which_items_were_done_and_their_results()
    {
        _hall.Answer = Hall.Refusing("sell b");
        var handle = await host.StartAsync(_hall, "a", "b");
        await ReachesAsync(handle, SagaStatus.Stuck);

        var saga = await handle.TerminateAsync(cancellationToken: Cancel);

        Assert.Equal(["sell a", null], ResultsOf(saga, "sell"));
        Assert.Equal([SagaStepStatus.Done, SagaStepStatus.Current], (await handle.PlanAsync(Cancel)).Steps[3].Items!.Statuses);
    }

    [Fact]
    public async Task Results_that_do_not_fit_stop_the_saga_once_until_an_operator_gives_them_up()
    {
        _hall.Answer = call => Task.FromResult(call.StartsWith("sell", StringComparison.Ordinal) ? new string('x', 200_000) : call);
        var handle = await host.StartAsync(_hall, Seats);
        var stuck = await ReachesAsync(handle, SagaStatus.Stuck);
        Assert.Equal((SagaErrorCodes.TooLarge, 2), (stuck.Error?.Code, stuck.Error?.Item));

        await handle.ActAsync(new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "1" }, Cancel);

        var results = ResultsOf(await ReachesAsync(handle, SagaStatus.Completed), "sell");
        Assert.Equal([true, true, false, false, false, false, false], results.Select(result => result is not null));
    }

    [Theory]
    [InlineData("null", ActorsErrorCode.InvalidRequest, "is null or not an array")]
    [InlineData("null item", ActorsErrorCode.InvalidRequest, "Item 1 of the step 'pin' is null")]
    [InlineData("endless", ActorsErrorCode.TooLarge, "more than 1000 items")]
    public async Task A_bad_list_from_the_input_refuses_the_start(string list, ActorsErrorCode code, string detail)
    {
        _hall.List = (_, _) => BadList(list);

        var refused = await Assert.ThrowsAsync<ActorsException>(() => host.StartAsync(_hall));

        Assert.Equal(code, refused.Code);
        Assert.Contains(detail, refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("null", SagaErrorCodes.InvalidItems)]
    [InlineData("null item", SagaErrorCodes.InvalidItems)]
    [InlineData("endless", SagaErrorCodes.TooManyItems)]
    [InlineData("large", SagaErrorCodes.TooLarge)]
    [InlineData("throws", SagaErrorCodes.DefinitionFailed)]
    public async Task A_bad_list_from_a_result_starts_no_item_and_is_made_again_by_a_retry(string list, string code)
    {
        _hall.List = (loop, seats) => loop == "sell" ? BadList(list) : seats;
        var handle = await host.StartAsync(_hall, "a");
        Assert.Equal(code, (await ReachesAsync(handle, SagaStatus.Stuck)).Error?.Code);
        Assert.Empty(_hall.Called("sell"));

        _hall.List = (_, seats) => seats;
        await handle.RetryAsync(cancellationToken: Cancel);

        Assert.Equal(["sell a"], ResultsOf(await ReachesAsync(handle, SagaStatus.Completed), "sell"));
    }

    [Fact]
    public async Task A_list_that_does_not_fit_before_the_pivot_makes_the_saga_stuck()
    {
        _hall.List = (_, _) => BadList("large");

        var saga = await ReachesAsync(await host.StartAsync(_hall), SagaStatus.Stuck);

        Assert.Equal(SagaErrorCodes.TooLarge, saga.Error?.Code);
        Assert.Empty(_hall.Calls);
    }

    private static IEnumerable<string?>? BadList(string kind) => kind switch
    {
        "null" => null,
        "null item" => new[] { "a", null }.AsEnumerable(),
        "endless" => Enumerable.InfiniteSequence(0, 1).Select(seat => $"{seat}"),
        "large" => Enumerable.Repeat(new string('x', 1000), 1000),
        _ => throw new FormatException("No list."),
    };

    private static string?[] ResultsOf(SagaDescription saga, string step)
        => [.. JsonNode.Parse(saga.Result!)![step]!.AsArray().Select(result => (string?)result)];

    private static Task<SagaDescription> ReachesAsync(SagaHandle handle, SagaStatus status)
        => Eventually.ReadAsync(() => handle.DescribeAsync(Cancel), saga => saga.Status == status);

    private async Task<string> RowAsync(SagaHandle handle)
    {
        var key = RecordKey.Create(SagaKeys.Kind(handle.Definition), handle.Id);
        return (await host.Node.Services.GetRequiredService<RecordStore>().ReadAsync(key, Cancel)).Record!.State;
    }

    /// <summary>The first call of "pin e" ends only when the test says so.</summary>
    private async Task<(SagaHandle Handle, TaskCompletionSource<string> Release)> StartUntilSecondBatchAsync()
    {
        var release = new TaskCompletionSource<string>();
        _hall.Answer = call => call == "pin e" && _hall.Called(call).Length == 1 ? release.Task : Task.FromResult(call);
        var handle = await host.StartAsync(_hall, Seats);
        await Eventually.HoldsAsync(() => Task.FromResult(_hall.Called("pin").Length == 6));
        return (handle, release);
    }
}
