using Actors.Hosting;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Entities.Reads;

public sealed class BatchAdmissionTests(HttpNode node) : IClassFixture<HttpNode>
{
    [Fact]
    public async Task While_other_items_take_all_places_a_copy_is_returned_and_a_load_is_refused()
    {
        var cancel = TestContext.Current.CancellationToken;
        await node.SendAsync(HttpMethod.Put, "/v1/entities/document/cached", "1");
        await node.SendAsync(HttpMethod.Get, "/v1/entities/document/cached?maxAgeSeconds=300", null);

        // Each stuck load keeps a place for a second. These fill the most places that a heap can have for longer than the wait.
        var gate = node.Host.Services.GetRequiredService<BatchLoadGate>();
        var stuck = new TaskCompletionSource();
        var others = Task.WhenAll(Enumerable.Range(0, 4096 * 12).Select(_ => gate.TryLoadAsync(_ => stuck.Task, cancel)));
        var (_, reply) = await node.SendAsync(HttpMethod.Post, "/v1/batch/read", """
            {"maxAgeSeconds":300,"items":[{"type":"document","id":"cached"},{"type":"document","id":"other"}]}
            """);
        stuck.SetResult();
        await others.WaitAsync(Eventually.DefaultTimeout, cancel);

        Assert.Equal(200, (int)reply!["items"]![0]!["status"]!);
        Assert.Equal("overloaded", (string)reply["items"]![1]!["problem"]!["code"]!);
    }
}
