using Actors.Sagas;
using static Actors.Tests.Sagas.FamilyHost;

namespace Actors.Tests.Sagas;

/// <summary>An operator who reviews a restored parent does not see what its children have done in the lost time.</summary>
[SecondTier]
public sealed class RestoredChildTests(FamilyHost host) : IClassFixture<FamilyHost>
{
    private static readonly (SagaStatus, string?) Restored = (SagaStatus.Stuck, SagaErrorCodes.Restored);

    [Fact]
    public async Task A_child_that_was_lost_needs_a_review_of_its_own()
    {
        var name = await host.DefineAsync("""
            {'input':{},'steps':[
              {'name':'go','signal':{},'timeoutSeconds':3600},
              {'name':'dish','class':'pivot','do':{'saga':'dish','id':'{{id}}'}}]}
            """);
        var id = NewId();
        await host.StartJsonAsync(name, id);
        await MoneyHost.RestoreAsync(host.Node);
        var parent = host.Get(name, id);
        await parent.SignalAsync("go", new { }, Cancel);
        Assert.Equal(Restored, await EndAsync(parent));

        await parent.RetryAsync(cancellationToken: Cancel);

        await UntilAsync(parent, now => now.Error?.Code == SagaErrorCodes.ChildStuck);
        Assert.Equal(Restored, await EndAsync(host.Get("dish", id)));
        Assert.Empty(host.Log.Of(id));
    }

    [Fact]
    public async Task A_child_that_may_have_gone_further_is_stuck_when_its_parent_would_cancel_it()
    {
        var name = await host.DefineAsync(
            "{'input':{},'steps':[{'name':'dish','do':{'saga':'dish','id':'{{id}}'},'undo':{'saga':'refund','id':'{{id}}'}}]}");
        var id = NewId();
        await WaitingAsync(await host.StartJsonAsync(name, id), SagaWaitReason.Child);
        await WaitingAsync(host.Get("dish", id), SagaWaitReason.Signal);
        await MoneyHost.RestoreAsync(host.Node);
        var (parent, child) = (host.Get(name, id), host.Get("dish", id));

        await parent.CancelAsync(cancellationToken: Cancel);

        Assert.Equal(Restored, await EndAsync(child));
        var shown = await UntilAsync(parent, now => now.Error?.Code == SagaErrorCodes.ChildStuck);
        Assert.Equal(SagaErrorCodes.Cancelled, shown.Cause?.Code);
        await ActAsync(child, SagaVerb.Compensate);
        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.Cancelled), await EndAsync(parent));
        Assert.Equal(["reserve", "release"], host.Log.Of(id));
    }
}
