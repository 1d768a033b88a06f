using Actors.Sagas;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Silos;

/// <summary>A silo goes while everybody works.</summary>
[Collection(LongestFirst.Mark + nameof(SiloLossTests))]
public sealed class SiloLossTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nothing_that_was_acknowledged_is_lost_when_a_silo_is_killed()
    {
        await using var cluster = await SiloCluster.StartAsync(
            3, (_, actors) => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly).AddSaga<Admission>());
        await CheckThatRefusalsCrossSilosAsync(cluster.Client);

        // The cluster needs seconds to recover, in which the workers would take all processors.
        await LoseAsync(cluster, cluster.KillAsync, TimeSpan.FromMilliseconds(250));

        var lost = $"{await cluster.RecordLossAsync()}";
        await Eventually.HoldsAsync(async () => (await LostAsync(cluster)).Contains(lost), "the silo is shown as lost");
    }

    [Fact]
    [SecondTier]
    public async Task Nobody_has_to_repeat_anything_when_a_silo_is_stopped()
    {
        await using var cluster = await SiloCluster.StartAsync(3);
        var workload = await LoseAsync(cluster, cluster.StopAsync);
        Assert.Equal(0, workload.Repeated);
        Assert.Empty(await LostAsync(cluster));
    }

    private static async Task<string[]> LostAsync(SiloCluster cluster)
        => [.. (await cluster.Client.DescribeClusterAsync(Cancel)).LostSilos.Select(silo => silo.Address)];

    /// <summary>Two of three grains are on another silo than their saga.</summary>
    private static Task CheckThatRefusalsCrossSilosAsync(ActorsClient actors) => Task.WhenAll(Enumerable.Range(0, 12).Select(async id =>
    {
        var handle = await actors.Sagas.StartAsync<Admission>($"{id}", new Admission.Guest(), cancellationToken: Cancel);
        var saga = await handle.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal(new SagaError("enter", Admission.Code, "The refusal is final: True."), saga.Error);
        Assert.Equal(SagaStatus.Compensated, saga.Status);
    }));

    private static async Task<Workload> LoseAsync(SiloCluster cluster, Func<Task> lose, TimeSpan pause = default)
    {
        var actors = cluster.Client;
        var workload = new Workload(actors) { LaterPause = pause };
        var orders = new Orders("apple", 20);
        await orders.RestockAsync(actors);
        await workload.RunAsync(async () =>
        {
            var starts = orders.StartAsync(actors);
            await lose();
            Assert.InRange(await starts, 1, 20);
        });
        Assert.Equal(2, cluster.Silos.Count);
        await workload.CheckAsync(TestContext.Current.CancellationToken);
        Assert.Equal(20, await orders.EndAsync(actors));
        return workload;
    }
}
