using Actors.Subscriptions;

namespace Actors.Streams;

/// <summary>A failed read of the store is not the fault of an event, so it must not use up the event's attempts.</summary>
internal static class StoreOutages
{
    internal static async Task<T> OrOutageAsync<T>(this Task<T> read)
    {
        try
        {
            return await read.ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            throw new OutageException("The storage could not be read.", inner: exception);
        }
    }
}
