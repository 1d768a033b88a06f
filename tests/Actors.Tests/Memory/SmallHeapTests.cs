using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Outbound;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Memory;

/// <summary>The small version of the benchmark <c>--only memory</c>: a real process gets far more than fits into its heap.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(SmallHeapTests))]
public sealed class SmallHeapTests
{
    private const int HeapBytes = 160 * 1024 * 1024;
    private const int DocumentedHeapBytes = 256 * 1024 * 1024;

    [Fact]
    public async Task A_node_takes_and_returns_more_records_than_fit_into_its_heap()
    {
        var cancel = TestContext.Current.CancellationToken;
        var settings = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"0x{HeapBytes:x}" };
        await using var node = await NodeProcess.StartSiloAsync(settings, cancel);

        // Other tests share the processors, so the lease is longer than in the benchmark.
        var load = new MemoryLoad(node.Http, callers: 16, leaseSeconds: 30);
        await load.PutDocumentsAsync(1000, 100_000, cancel);
        await load.GetDocumentsAsync(1000, 100_000, cancel);
        await load.RunSagasAsync(500, cancel);
        var lists = new MemoryLoad(node.Http, callers: 64, leaseSeconds: 30);
        await lists.ListDocumentsAsync(64, cancel);

        Assert.Empty(load.Faults.Concat(lists.Faults));
        Assert.DoesNotContain(nameof(OutOfMemoryException), node.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_loop_with_large_replies_gets_stuck_and_harms_nothing_else()
    {
        var settings = new Dictionary<string, string>
        {
            ["DOTNET_GCHeapHardLimit"] = $"0x{DocumentedHeapBytes:x}",
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
        };
        await using var node = await NodeProcess.StartSiloAsync(settings, Cancel);
        await AssertLoopGetsStuckAsync(node, "larger", replyBytes: 900_000);
        await AssertLoopGetsStuckAsync(node, "large", replyBytes: 500_000);
    }

    private static async Task AssertLoopGetsStuckAsync(NodeProcess node, string name, int replyBytes)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var service = await Receiver.StartAsync();
        var reply = $$"""{"text":"{{new string('x', replyBytes)}}"}""";
        service.Answer = (_, http) => http.Response.WriteAsync(reply, cancel);
        var call = new { url = service.Address };
        var step = new { name = "get", forEach = "{{input.all}}", parallelism = 100, timeoutSeconds = 120, @do = call, undo = call };
        await PutAsync($"saga-definitions/{name}/versions/1", new { input = new { all = "array" }, steps = new[] { step } });

        await PutAsync($"sagas/{name}/1", new { input = new { all = Enumerable.Range(0, 100) } });

        List<HttpStatusCode> others = [];
        JsonNode? saga = null;
        await Eventually.HoldsAsync(async () =>
        {
            var add = $"/v1/entities/counter/{others.Count}/commands/add";
            using var added = await node.Http.PostAsJsonAsync(add, new { amount = 1 }, cancel);
            others.Add(added.StatusCode);
            using var read = await node.Http.GetAsync($"/v1/sagas/{name}/1", cancel);
            saga = await read.Content.ReadFromJsonAsync<JsonNode>(cancel);
            return $"{saga!["status"]}" == "stuck";
        });
        Assert.DoesNotContain(nameof(OutOfMemoryException), node.Output, StringComparison.Ordinal);
        Assert.True(others.TrueForAll(status => status == HttpStatusCode.OK), $"{string.Join(' ', others)}\n{node.Output}");
        Assert.Equal("too-large", (string?)saga!["error"]!["code"]);
        Assert.Equal(100, service.Requests.Count);

        async Task PutAsync(string path, object body)
        {
            using var response = await node.Http.PutAsJsonAsync($"/v1/{path}", body, cancel);
            Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync(cancel));
        }
    }
}
