using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Sessions;

/// <summary>Lists open sessions from committed state, on the silo that received the call.</summary>
[StatelessWorker, Reentrant, GrainType(GrainTypes.SessionIndex)]
internal sealed class SessionIndexGrain(StoreListings store) : WorkerGrain, ISessionIndexGrain
{
    public async Task<Page<SessionDescription>> ListAsync(ListSessions request, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Session, KeyPrefix = request.Prefix, Status = SessionServices.OpenStatus, Limit = request.Limit };
        return await RecordListing.PageAsync(store, query, request.Cursor, Describe, cancellationToken);
    }

    // Every renewal writes the row, so the session was not renewed after that.
    private static SessionDescription Describe(StoredRecord record)
    {
        var state = SessionState.Type.Read(record);
        return new SessionDescription
        {
            SessionId = record.Key.Key,
            IsOpen = true,
            Owner = state.Lease.Owner,
            Ttl = state.Lease.Ttl,
            OpenedAt = state.Lease.AcquiredAt,
            ExpiresAt = record.UpdatedAt + state.Lease.Ttl,
            Metadata = state.Lease.Metadata,
            Version = record.Version,
        };
    }
}
