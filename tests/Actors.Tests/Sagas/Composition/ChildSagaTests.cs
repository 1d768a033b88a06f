using Actors.Commands;
using Actors.Erasure;
using Actors.Feed;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Sagas.FamilyHost;

namespace Actors.Tests.Sagas;

public sealed class ChildSagaTests(FamilyHost host) : IClassFixture<FamilyHost>
{
    private static readonly (SagaStatus, string?) Completed = (SagaStatus.Completed, null);
    private static readonly (SagaStatus, string?) Cancelled = (SagaStatus.Compensated, SagaErrorCodes.Cancelled);

    private readonly string _id = NewId();

    private SagaClient Sagas => host.Node.Client.Sagas;

    [Fact]
    public async Task The_results_of_children_are_the_steps_result_and_both_sides_link_to_each_other()
    {
        var meal = await StartMealAsync("soup", "pie");
        var waiting = await meal.DescribeAsync(Cancel);
        var children = await Sagas.ListAsync(new ListSagas { Tag = waiting.ChildTag }, Cancel);

        Assert.Equal((false, null, null), (waiting.IsInDoubt, waiting.Error, waiting.NextAttemptAt));
        Assert.Equal([$"{_id}-soup", $"{_id}-pie"], waiting.Calls.Select(call => call.ChildId));
        Assert.Equal([new("meal", _id, "dishes", 1), new SagaParent("meal", _id, "dishes", 0)], children.Items.Select(one => one.Parent));
        Assert.All(children.Items, child => Assert.Contains($"guest:{_id}", child.Tags));

        await FinishAsync("pie");
        await FinishAsync("soup");
        Assert.Equal(Completed, await EndAsync(meal));
        Assert.Equal(["serve soup,pie"], host.Log.Of(_id));
    }

    [Fact]
    public async Task A_childs_compensation_is_the_steps_refusal_and_cancels_or_undoes_its_siblings()
    {
        var meal = await StartMealAsync("done", "open", "bad");
        await FinishAsync("done");
        host.Log.Refused[$"{_id}-bad cook"] = true;

        await DishOf("bad").SignalAsync(Dish.Chosen, new Go(), Cancel);

        Assert.Equal((SagaStatus.Compensated, "sold-out"), await EndAsync(meal));
        Assert.Equal(2, (await meal.DescribeAsync(Cancel)).Error!.Item);
        Assert.Equal(Cancelled, await EndAsync(DishOf("open")));
        Assert.Equal(["reserve", "release"], host.Log.Of($"{_id}-open"));
        Assert.Equal(["discard done"], host.Log.Of(_id));
    }

    [Fact]
    public async Task A_child_past_its_pivot_completes_and_is_then_undone()
    {
        var meal = await StartMealAsync("soup");
        await DishOf("soup").SignalAsync(Dish.Chosen, new Go("soup"), Cancel);
        await UntilAsync(DishOf("soup"), dish => dish.Step == "ready");

        await meal.CancelAsync(cancellationToken: Cancel);
        await UntilAsync(meal, now => now is { Status: SagaStatus.Compensating, WaitsFor: SagaWaitReason.Child });
        Assert.Empty(host.Log.Of(_id));
        await DishOf("soup").SignalAsync(Dish.Ready, new Go(), Cancel);

        Assert.Equal(Cancelled, await EndAsync(meal));
        Assert.Equal(["discard soup"], host.Log.Of(_id));
    }

    [Fact]
    public async Task A_child_in_a_group_is_undone_by_another_child()
    {
        host.Log.Refused[$"{_id} bill"] = true;
        var feast = await StartFeastAsync();

        await FinishAsync(host.Get("dish", _id), "soup");

        Assert.Equal((SagaStatus.Compensated, "sold-out"), await EndAsync(feast));
        Assert.Equal(["clear", "cook", "lay", "refund", "reserve", "serve soup"], host.Log.Of(_id).Order());
    }

    [Fact]
    public async Task A_stuck_child_shows_at_all_its_ancestors_until_it_is_repaired()
    {
        host.Log.Refused[$"{_id} release"] = true;
        var feast = await StartFeastAsync();
        var dish = host.Get("dish", _id);

        await dish.CancelAsync(cancellationToken: Cancel);

        var shown = await UntilAsync(feast, now => now is { Error.Code: SagaErrorCodes.ChildStuck, WaitsFor: SagaWaitReason.Child });
        Assert.Contains($"'dish/{_id}' is stuck at 'reserve' (sold-out)", shown.Error!.Detail);
        host.Log.Refused.TryRemove($"{_id} release", out _);
        await dish.RetryAsync(cancellationToken: Cancel);
        Assert.Equal(Cancelled, await EndAsync(feast));
        Assert.DoesNotContain("refund", host.Log.Of(_id));
    }

    [Fact]
    public async Task A_termination_reaches_all_descendants_and_undoes_nothing()
    {
        var feast = await StartFeastAsync();

        await feast.TerminateAsync(cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Terminated, SagaErrorCodes.Terminated), await EndAsync(host.Get("dish", _id)));
        Assert.Equal(["lay", "reserve"], host.Log.Of(_id).Order());
    }

    [Fact]
    public async Task A_child_that_an_operator_terminates_makes_its_parent_stuck()
    {
        var meal = await StartMealAsync("soup");

        await DishOf("soup").TerminateAsync(cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.ChildTerminated), await EndAsync(meal));
        Assert.True((await meal.DescribeAsync(Cancel)).IsInDoubt);
    }

    [Fact]
    public async Task An_operator_cannot_take_a_running_child_for_done()
    {
        var meal = await StartMealAsync("soup");
        await ActAsync(meal, SagaVerb.Pause);

        var refused = await Assert.ThrowsAsync<ActorsException>(() => ActAsync(meal, SagaVerb.MarkDone));
        await DishOf("soup").TerminateAsync(cancellationToken: Cancel);

        Assert.Contains($"'dish/{_id}-soup' has not ended", refused.Message);
        var markDone = new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "2", Result = "{}" };
        Assert.Equal("serve", (await meal.ActAsync(markDone, Cancel)).Step);

        // The step has no result to serve, and would be retried beside the other tests.
        await meal.TerminateAsync(cancellationToken: Cancel);
    }

    [Fact]
    public async Task A_child_outlasts_its_retention_and_a_purge_while_its_parent_is_paused()
    {
        var meal = await StartMealAsync("soup");
        await ActAsync(meal, SagaVerb.Pause);
        await FinishAsync("soup");

        Assert.Equal(new PurgeResult(0, 1), await Sagas.PurgeAsync(new ListSagas { Prefix = $"{_id}-" }, cancellationToken: Cancel));
        await host.Node.AdvanceAsync(TimeSpan.FromDays(100));
        await ActAsync(meal, SagaVerb.Resume);

        Assert.Equal(Completed, await EndAsync(meal));
        Assert.Equal(["reserve", "cook"], host.Log.Of($"{_id}-soup"));
        await host.Node.AdvanceAsync(TimeSpan.FromDays(2));
        await Assert.ThrowsAsync<ActorsException>(() => DishOf("soup").DescribeAsync(Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task A_purge_takes_all_descendants_and_no_saga_that_only_has_their_tag()
    {
        var feast = await StartFeastAsync();
        await FinishAsync(host.Get("dish", _id), "soup");
        await EndAsync(feast);
        var tag = (await feast.DescribeAsync(Cancel)).ChildTag!;
        var stranger = await Sagas.StartAsync(_id, new RefundInput(), [tag], Cancel);
        await EndAsync(stranger);

        var result = await feast.PurgeAsync(cancellationToken: Cancel);

        Assert.Equal(new PurgeResult(3, 0), result);
        Assert.True((await host.Get("dish", _id).DescribeAsync(Cancel)).IsPurged);
        Assert.False((await stranger.DescribeAsync(Cancel)).IsPurged);
    }

    [Fact]
    public async Task A_step_neither_adopts_nor_cancels_another_saga_with_its_childs_id()
    {
        var stranger = await Sagas.StartAsync($"{_id}-soup", new DishInput(), cancellationToken: Cancel);

        var meal = await Sagas.StartAsync(_id, new MealInput([stranger.Id]), cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.SagaIdTaken), await EndAsync(meal));
        Assert.Equal(SagaStatus.Running, (await stranger.DescribeAsync(Cancel)).Status);
    }

    [Theory]
    [InlineData(SagaVerb.Cancel, SagaErrorCodes.Cancelled)]
    [InlineData(SagaVerb.Terminate, SagaErrorCodes.ChildTerminated)]
    public async Task A_start_that_arrives_after_its_stop_runs_nothing(SagaVerb stop, string code)
    {
        var parent = new ParentLink(new SagaParent("meal", _id, "dishes", 0), Request: _id, Depth: 1, Width: 1);
        var child = host.Node.Grains.GetRecordGrain<IRelatedSagaGrain>("saga/dish", _id);
        await child.AskChildAsync(new ChildRequest(parent, stop), Cancel);

        var late = await child.AskChildAsync(new ChildRequest(parent, Stop: null) { Start = new StartSaga { Input = "{}" } }, Cancel);

        Assert.Equal(code, Assert.IsType<CommandReply.Refused>(late).Refusal.Reason);
        Assert.Empty(host.Log.Of(_id));
    }

    [Theory]
    [InlineData(null, SagaErrorCodes.ChildStuck)]
    [InlineData(SagaVerb.Cancel, SagaErrorCodes.Restored)]
    public async Task A_child_that_a_restore_may_have_lost_neither_runs_again_nor_counts_as_undone(SagaVerb? stop, string code)
    {
        var now = host.Node.Services.GetRequiredService<TimeProvider>().GetUtcNow();
        var request = new ChildRequest(new ParentLink(new SagaParent("meal", _id, "dishes", 0), Request: _id, Depth: 1, Width: 1), stop)
        {
            Start = new StartSaga { Input = "{}" },
            Lost = new LostTime(Epochs.At(now), Since: now.AddHours(-1)),
        };

        var reply = await host.Node.Grains.GetRecordGrain<IRelatedSagaGrain>("saga/dish", _id).AskChildAsync(request, Cancel);

        Assert.Equal(code, Assert.IsType<CommandReply.Refused>(reply).Refusal.Reason);
        Assert.Empty(host.Log.Of(_id));
    }

    [Fact]
    public async Task A_saga_that_starts_itself_ends_at_the_greatest_depth()
    {
        var name = await host.DefineAsync("{'input':{},'steps':[{'name':'again','class':'pivot','do':{'saga':'SELF','id':'{{id}}+'}}]}");

        var root = await host.StartJsonAsync(name, _id);

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.TooDeep), await EndAsync(root));
        Assert.Equal(9, await Sagas.CountAsync(new ListSagas { Definition = name }, Cancel));
    }

    [Fact]
    public async Task A_saga_that_starts_many_of_itself_ends_at_the_greatest_width()
    {
        const string Child = "{'saga':'SELF','id':'{{id}}-{{index}}','input':{'list':'{{input.list}}'}}";
        const string Loop = "{'name':'each','forEach':'{{input.list}}','parallelism':1,'do':" + Child + ",'undo':" + Child + "}";
        var name = await host.DefineAsync("{'input':{'list':'array'},'steps':[" + Loop + "]}");

        var root = await host.StartJsonAsync(name, _id, $"{{'list':[{string.Join(',', Enumerable.Range(0, 101))}]}}");

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.TooManyChildren), await EndAsync(root));
        Assert.Equal(2, await Sagas.CountAsync(new ListSagas { Definition = name }, Cancel));
    }

    [Fact]
    public async Task Children_continue_and_widen_the_chain_that_has_started_their_parent()
    {
        var name = await host.DefineAsync("""
            {'input':{},'steps':[
              {'name':'one','class':'pivot','do':{'saga':'refund','id':'{{id}}-1'}},
              {'name':'two','class':'retriable','do':{'saga':'refund','id':'{{id}}-2'}}]}
            """);

        await StartInChainAsync();

        Assert.Equal(Completed, await EndAsync(host.Get(name, _id)));
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var ends = host.Node.Client.Events.FollowAsync("", kind: "saga/refund", type: "saga-completed", cancellationToken: deadline.Token);
        var ended = await ends.FirstAsync(end => end.Key == $"{_id}-1", deadline.Token);
        Assert.Equal(new CausalChain(Hops: 3, Width: 2), CausalChain.Of(ended.Id));

        async Task StartInChainAsync()
        {
            new CalledBy("subscription/again") { Chain = new(Hops: 3, Width: 0) }.Enter();
            await host.Node.Grains.GetRecordGrain<ISagaGrain>($"saga/{name}", _id).StartAsync(new StartSaga { Input = "{}" }, Cancel);
        }
    }

    [Fact]
    public async Task In_JSON_a_step_reads_its_childs_results_and_goes_on_after_its_code()
    {
        host.Log.Refused[$"{_id}-a reserve"] = true;
        var name = await host.DefineAsync("""
            {'input':{},'steps':[
              {'name':'first','class':'pivot','continueOn':['sold-out'],'do':{'saga':'dish','id':'{{id}}-a'}},
              {'name':'second','class':'retriable','do':{'saga':'dish','id':'{{id}}-b'}},
              {'name':'third','class':'retriable','do':{'saga':'refund','id':'{{id}}-{{results.second.chosen.choice}}'}}]}
            """);
        var saga = await host.StartJsonAsync(name, _id);

        await FinishAsync("b");

        Assert.Equal(Completed, await EndAsync(saga));
        Assert.Equal(["refund"], host.Log.Of($"{_id}-b").TakeLast(1));
    }

    private SagaHandle DishOf(string dish) => host.Get("dish", $"{_id}-{dish}");

    private async Task<SagaHandle> StartMealAsync(params string[] dishes)
    {
        var meal = await Sagas.StartAsync(_id, new MealInput([.. dishes.Select(dish => $"{_id}-{dish}")]), [$"guest:{_id}"], Cancel);
        await WaitingAsync(meal, SagaWaitReason.Child);
        foreach (var dish in dishes) await WaitingAsync(DishOf(dish), SagaWaitReason.Signal);
        return meal;
    }

    private async Task<SagaHandle> StartFeastAsync()
    {
        var feast = await Sagas.StartAsync(_id, new FeastInput(), cancellationToken: Cancel);
        await WaitingAsync(host.Get("dish", _id), SagaWaitReason.Signal);
        await WaitingAsync(feast, SagaWaitReason.Child);
        return feast;
    }

    private Task FinishAsync(string dish) => FinishAsync(DishOf(dish), dish);

    private static async Task FinishAsync(SagaHandle dish, string choice)
    {
        await WaitingAsync(dish, SagaWaitReason.Signal);
        await dish.SignalAsync(Dish.Ready, new Go(), Cancel);
        await dish.SignalAsync(Dish.Chosen, new Go(choice), Cancel);
        Assert.Equal(Completed, await EndAsync(dish));
    }
}
