using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Cluster;

/// <summary>Callers that arrive together share one answer, because a database that is down delays it for seconds.</summary>
[Reentrant, StatelessWorker(1), GrainType(GrainTypes.Store)]
internal sealed class StoreGrain(IRecordStore store, TimeProvider time) : Grain, IStoreGrain
{
    private readonly SharedReading<StoreStatus> _status = new(
        () => store.AskAsync(one => one.DescribeAsync(CancellationToken.None)), TimeSpan.Zero, time);

    public async Task<StoreDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var status = await _status.GetAsync(cancellationToken);
        return new StoreDescription
        {
            Databases = [.. status.Databases.Select(database => new DatabaseDescription(database.Id, $"{database.Slots}", database.Fault))],
            Epoch = status.Epoch,
            RecoveredAt = status.RecoveredAt,
            HoldLeft = status.HoldLeft,
            BackupAt = status.BackupAt,
            BackupAge = status.BackupAge,
        };
    }
}
