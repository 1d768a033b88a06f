namespace Actors.Records;

/// <summary>A schedule or a subscription.</summary>
[Alias("Actors.Records.IVersionedGrain")]
internal interface IVersionedGrain : IGrainWithStringKey
{
    /// <summary>Deletes the record, unless it has another version. Returns whether it is gone.</summary>
    [Alias("DeleteIf")]
    Task<bool> DeleteIfAsync(long version, CancellationToken cancellationToken);
}
