using Actors.Sagas;
using Actors.Tests.Security;

namespace Actors.Tests.Sagas;

public sealed class SagaDepthTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    [Fact]
    public async Task The_deepest_result_is_shown_in_its_saga_and_in_lists()
    {
        var cancel = TestContext.Current.CancellationToken;
        var deep = new string('[', ActorsJson.DepthMax) + new string(']', ActorsJson.DepthMax);
        await node.StartAsync("deep", "{'name':'rest','delaySeconds':3600}");
        await node.OkAsync("POST sagas/deep/1/actions/pause");
        var action = new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "r", Result = deep };
        await node.Host.Client.Sagas.Get("deep", "1").ActAsync(action, cancel);
        node.Host.Http.DefaultRequestHeaders.Authorization = new("Bearer", GuardedNode.Owner);
        Assert.Contains(deep, await node.Host.Http.GetStringAsync("/v1/sagas/deep/1", cancel), StringComparison.Ordinal);
        Assert.Contains(deep, await node.Host.Http.GetStringAsync("/v1/sagas?view=full", cancel), StringComparison.Ordinal);
    }
}
