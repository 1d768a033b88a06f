using Actors.Storage;

namespace Actors.Records;

/// <summary>Reads the store on behalf of grains. Storage exceptions cannot be serialized, so they are replaced by one that can.</summary>
internal static class StoreReads
{
    /// <summary>Runs a read. If it fails, nothing was changed, and the caller may retry its request.</summary>
    /// <exception cref="RecordFaultException">
    /// <see cref="ActorsErrorCode.Fenced"/>: the store could not be read. <see cref="ActorsErrorCode.Overloaded"/>: too many reads are
    /// waiting.
    /// </exception>
    internal static async Task<T> AskAsync<TService, T>(this TService store, Func<TService, Task<T>> read)
        where TService : StoreService
    {
        try
        {
            return await read(store);
        }
        catch (StoreOverloadedException exception)
        {
            throw new RecordFaultException(ActorsErrorCode.Overloaded, exception.Message, exception);
        }
        catch (Exception exception)
        {
            throw new RecordFaultException(ActorsErrorCode.Fenced, "The storage could not be read. Nothing was changed. Retry the request.", exception);
        }
    }

    /// <summary>Runs a call that has no result, with the same exceptions.</summary>
    internal static Task AskAsync<TService>(this TService store, Func<TService, Task> call)
        where TService : StoreService
        => store.AskAsync(async one =>
        {
            await call(one);
            return true;
        });
}
