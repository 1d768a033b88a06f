namespace Actors.Records;

/// <summary>A grain that owns one record. A sweeper wakes it when the record is due.</summary>
[Alias("Actors.Records.IRecordGrain")]
internal interface IRecordGrain : IGrainWithStringKey
{
    /// <summary>Does what is due and sets the next due time. Waking a grain that has nothing to do is harmless.</summary>
    [Alias("Wake")]
    Task WakeAsync(CancellationToken cancellationToken);
}
