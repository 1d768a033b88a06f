using Actors.Storage;

namespace Actors.Records;

/// <summary>
/// The records that have no grain each, because a service of every silo writes them. Sweepers and locks ask this before they call the
/// grain of a record. Every call can be repeated, and is answered after its commit.
/// </summary>
internal interface IGrainlessRecords
{
    /// <summary>Whether a class of this build has a kind, so that nothing else may take its name.</summary>
    bool Reserves(string kind);

    bool Includes(DueRecord record);

    /// <summary>Reads the row if its kind does not tell.</summary>
    Task<bool> IncludesAsync(RecordKey key, CancellationToken cancellationToken);

    /// <inheritdoc cref="IRecordGrain.WakeAsync"/>
    Task WakeAsync(RecordKey key, CancellationToken cancellationToken);

    /// <summary>A lock has news for a claim. Returns false if the record no longer has the claim, and never will.</summary>
    Task<bool> NotifyAsync(RecordKey key, string claimId, CancellationToken cancellationToken);

    /// <summary>An operator breaks a lock. Returns when the record begins nothing more under the claim.</summary>
    Task LoseAsync(RecordKey key, string claimId, CancellationToken cancellationToken);
}
