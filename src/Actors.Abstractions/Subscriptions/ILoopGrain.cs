namespace Actors.Subscriptions;

/// <summary>A subscription, as a subscriber calls it that continues a probable loop.</summary>
[Alias("Actors.Subscriptions.ILoopGrain")]
internal interface ILoopGrain : IGrainWithStringKey
{
    /// <summary>Gives the subscription a warning for some minutes. Returns false if it does not exist.</summary>
    [Alias("RecordLoop")]
    Task<bool> RecordLoopAsync(CancellationToken cancellationToken);
}
