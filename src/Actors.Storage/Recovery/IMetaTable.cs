namespace Actors.Storage;

/// <summary>Writes the entries of the table <c>meta</c> that no guard depends on. <see cref="DatabaseReport.Meta"/> has them.</summary>
internal interface IMetaTable
{
    Task SetAsync(string key, string value, CancellationToken cancellationToken);

    /// <summary>Removes an entry, if it still has this value.</summary>
    Task RemoveAsync(string key, string value, CancellationToken cancellationToken);

    /// <summary>Adds one to <see cref="MetaKeys.Progress"/>, and returns it with the epoch of the same transaction.</summary>
    Task<HighWaterMark> AdvanceAsync(CancellationToken cancellationToken);
}
