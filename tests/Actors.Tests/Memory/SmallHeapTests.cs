using Actors.Tests.Support;

namespace Actors.Tests.Memory;

/// <summary>The small version of the benchmark <c>--only memory</c>: a real process gets far more than fits into its heap.</summary>
[SecondTier]
public sealed class SmallHeapTests
{
    private const int HeapBytes = 160 * 1024 * 1024;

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
}
