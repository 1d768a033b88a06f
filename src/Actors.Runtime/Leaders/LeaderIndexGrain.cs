using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Leaders;

/// <summary>Lists roles from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.RoleIndex)]
internal sealed class LeaderIndexGrain(StoreListings store, TimeProvider time) : WorkerGrain, ILeaderIndexGrain
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(1);

    public async Task<Page<LeaderDescription>> ListAsync(ListRoles request, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Role, KeyPrefix = request.Prefix, Limit = request.Limit };
        var page = await RecordListing.PageAsync(store, query, request.Cursor, Describe, cancellationToken);
        return request.IncludeCandidates
            ? page with { Items = [.. await Task.WhenAll(page.Items.Select(role => WithCandidatesAsync(role, cancellationToken)))] }
            : page;
    }

    private async Task<LeaderDescription> WithCandidatesAsync(LeaderDescription stored, CancellationToken cancellationToken)
    {
        // If there is room for a leader, nobody waits.
        if (stored.Leaders.Length < stored.Policy.Seats) return stored;
        try
        {
            return await GrainFactory.GetRecordGrain<ILeaderGrain>(GrainTypes.Role, stored.Role).DescribeAsync(cancellationToken).WaitAsync(AnswerMax, time, cancellationToken);
        }
        catch (Exception exception) when (exception is TimeoutException or RecordFaultException or OrleansException)
        {
            // Its silo has just been lost. The role's next activation knows no candidates either, until their next heartbeats.
            return stored;
        }
    }

    private static LeaderDescription Describe(StoredRecord record)
        => LeaderDescriptions.Of(record.Key.Key, LeaderState.Type.Read(record), record.UpdatedAt);
}
