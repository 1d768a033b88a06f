using Actors.Manual.Tests.Samples.Shared;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Samples;

[Collection(WithProcesses.Name)]
[SecondTier]
public sealed class CacheProcessTests(SingleNode node)
{
    [Fact]
    public async Task A_hundred_callers_in_three_processes_cause_one_computation_and_one_more_if_its_process_is_killed()
    {
        await using var redis = await RedisServer.TryStartAsync(TestContext.Current.CancellationToken);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        await using var workers = new CacheWorkers(redis, new Dictionary<string, string>(node.ClientSettings)
        {
            ["Actors:Client:SessionTtl"] = "8s",
        });
        await workers.StartAsync();

        await workers.AssertOneComputationAsync("january", meanwhile: () => Task.CompletedTask);
        await workers.AssertOneMoreAfterKillAsync("february");
    }
}
