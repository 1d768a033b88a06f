using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Grains;
using Actors.Benchmarks.Sagas;

namespace Actors.Benchmarks.Peers;

/// <summary>A saga as a plain grain with AdoNet storage. Nothing resumes it after a crash, and participants do not recognize a repeat.</summary>
internal sealed class GrainSagaSide(IGrainFactory grains, BenchDatabase database) : ISagaSide
{
    public string Name => "plain grains, AdoNet";

    public Task RunAsync(string id, Job job) => grains.GetGrain<IPlainSagaGrain>(id).RunAsync(job.Caller);

    public async Task<long> CountStepsAsync(CancellationToken cancellationToken)
        => (await database.ReadPeersAsync(Job.Prefix, cancellationToken)).Values.Sum(sample => sample.Number);
}

[Alias("Actors.Benchmarks.IPlainSagaGrain")]
public interface IPlainSagaGrain : IGrainWithStringKey
{
    [Alias("Run")]
    Task RunAsync(int caller);
}

internal sealed class PlainSagaGrain([PersistentState("saga", PeerWriterGrain.Provider)] IPersistentState<Sample> state) : Grain, IPlainSagaGrain
{
    public async Task RunAsync(int caller)
    {
        while (state.State.Number < Job.Steps)
        {
            await GrainFactory.GetGrain<IWriterGrain>(GrainId.Create(PeerWriterGrain.Type, new Job(caller).Target((int)state.State.Number))).WriteAsync();
            state.State.Number++;
            await state.WriteStateAsync();
        }
    }
}
