namespace Actors.Hosting;

/// <summary>Background work of an application that the store does not show. Test hosts wait for every one in the container.</summary>
internal interface IPendingWork
{
    /// <summary>Does what is due now. Returns whether it did anything.</summary>
    Task<bool> DrainAsync(CancellationToken cancellationToken);
}
