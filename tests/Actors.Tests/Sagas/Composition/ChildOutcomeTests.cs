using Actors.Sagas;
using Actors.Tests.Requests;
using static Actors.Tests.Sagas.FamilyHost;

namespace Actors.Tests.Sagas;

/// <summary>What a parent makes of a child that cannot start, has changed nothing, is stuck, or needs no undo.</summary>
public sealed class ChildOutcomeTests(FamilyHost host) : IClassFixture<FamilyHost>
{
    private static readonly (SagaStatus, string?) Cancelled = (SagaStatus.Compensated, SagaErrorCodes.Cancelled);

    private readonly string _id = NewId();

    private SagaClient Sagas => host.Node.Client.Sagas;

    [Fact]
    public async Task A_parent_waits_for_a_build_that_can_read_its_childs_input_and_can_be_cancelled()
    {
        var party = await Sagas.StartAsync(_id, new PartyInput(_id, Note: "new"), cancellationToken: Cancel);

        var stopped = await UntilAsync(party, now => now.IsFinal || now.Status == SagaStatus.Waiting);

        Assert.Equal((SagaStatus.Waiting, SagaErrorCodes.Unreadable), (stopped.Status, stopped.Error?.Code));
        Assert.Contains("note", stopped.Error!.Detail);
        await party.CancelAsync(cancellationToken: Cancel);
        Assert.Equal(Cancelled, await EndAsync(party));
    }

    [Fact]
    public async Task An_input_that_the_child_reads_and_refuses_fails_the_step()
    {
        var party = await Sagas.StartAsync(_id, new PartyInput("no/key"), cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Compensated, "invalid-request"), await EndAsync(party));
    }

    [Fact]
    public async Task A_parent_does_not_undo_a_child_that_has_changed_nothing()
    {
        var other = await Sagas.StartAsync(NewId(), new PartyInput(_id), cancellationToken: Cancel);
        await WaitingAsync(other, SagaWaitReason.Signal);
        var party = await Sagas.StartAsync(_id, new PartyInput(_id), cancellationToken: Cancel);
        await WaitingAsync(party, SagaWaitReason.Signal);

        await party.CancelAsync(cancellationToken: Cancel);

        Assert.Equal(Cancelled, await EndAsync(party));
        var coupon = await HttpNode.SendAsync(host.Node, HttpMethod.Get, $"/v1/entities/coupon/{_id}", null);
        Assert.True(coupon.Body!["state"]!["isUsed"]!.GetValue<bool>());
    }

    [Fact]
    public async Task The_parent_gets_a_new_version_when_its_child_becomes_stuck()
    {
        var (meal, dish) = (await Sagas.StartAsync(_id, new MealInput([_id]), cancellationToken: Cancel), host.Get("dish", _id));
        await WaitingAsync(dish, SagaWaitReason.Signal);
        var before = await WaitingAsync(meal, SagaWaitReason.Child);
        host.Log.Refused[$"{_id} release"] = true;

        await dish.CancelAsync(cancellationToken: Cancel);

        var after = await UntilAsync(meal, now => now.Error?.Code == SagaErrorCodes.ChildStuck);
        Assert.True(after.Version > before.Version);
    }

    [Fact]
    public async Task A_loop_without_an_undo_keeps_its_completed_children_and_cancels_the_others()
    {
        string[] dishes = [NewId(), NewId(), NewId()];
        var tasting = await Sagas.StartAsync(_id, new TastingInput(dishes), cancellationToken: Cancel);
        foreach (var dish in dishes) await WaitingAsync(host.Get("dish", dish), SagaWaitReason.Signal);
        await host.Get("dish", dishes[0]).SignalAsync(Dish.Chosen, new Go(), Cancel);
        await host.Get("dish", dishes[0]).SignalAsync(Dish.Ready, new Go(), Cancel);
        await host.Get("dish", dishes[1]).SignalAsync(Dish.Chosen, new Go(), Cancel);
        await UntilAsync(tasting, now => now.Items?.Done == 1);

        await tasting.CancelAsync(cancellationToken: Cancel);
        Assert.Equal(Cancelled, await EndAsync(host.Get("dish", dishes[2])));
        Assert.DoesNotContain((await WaitingAsync(tasting, SagaWaitReason.Child)).Calls, call => call.IsUndo);
        await host.Get("dish", dishes[1]).SignalAsync(Dish.Ready, new Go(), Cancel);

        Assert.Equal(Cancelled, await EndAsync(tasting));
        Assert.Equal(["lay", "invite", "clear"], host.Log.Of(_id));
        var steps = (await tasting.PlanAsync(Cancel)).Steps;
        Assert.Equal([SagaStepStatus.Undone, SagaStepStatus.Done], steps[..2].Select(step => step.Status!.Value));
        Assert.Equal([SagaStepStatus.Done, SagaStepStatus.Done, SagaStepStatus.Undone], steps[2].Items!.Statuses);
    }

    [Fact]
    public async Task In_JSON_a_group_without_undos_cancels_the_child_that_runs()
    {
        var name = await host.DefineAsync("""
            {'input':{},'steps':[{'name':'both','parallel':[
              {'name':'refund','do':{'saga':'refund','id':'{{id}}'},'undo':'none'},
              {'name':'dish','do':{'saga':'dish','id':'{{id}}'},'undo':'none'}]}]}
            """);
        var parent = await host.StartJsonAsync(name, _id);
        await WaitingAsync(host.Get("dish", _id), SagaWaitReason.Signal);
        await EndAsync(host.Get("refund", _id));

        await parent.CancelAsync(cancellationToken: Cancel);

        Assert.Equal(Cancelled, await EndAsync(parent));
        Assert.Equal(SagaStatus.Compensated, (await host.Get("dish", _id).DescribeAsync(Cancel)).Status);
    }
}
