using Actors.Hosting;
using Actors.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Entities.Batches;

/// <summary>One batch's share of <see cref="BatchMemory"/>. It is returned when the response has ended.</summary>
internal sealed class BatchAdmission(BatchMemory memory, MemoryGuard guard) : IDisposable
{
    // The places are shared by all batches, and a database that does not answer keeps them busy.
    private static readonly TimeSpan PlaceWaitMax = TimeSpan.FromSeconds(5);

    private long _bytes;

    internal static BatchAdmission Begin(HttpContext http)
    {
        var services = http.RequestServices;
        var admission = new BatchAdmission(services.GetRequiredService<BatchMemory>(), services.GetRequiredService<MemoryGuard>());
        http.Response.RegisterForDispose(admission);
        return admission;
    }

    /// <summary>Sends an item when there is memory for its result. Items call this concurrently.</summary>
    /// <exception cref="ActorsException">The item was refused, or has failed.</exception>
    internal async Task<T> SendAsync<T>(Func<Task<T>> send, Func<T, int> lengthOf, CancellationToken cancellationToken)
    {
        if (!await memory.Places.WaitAsync(PlaceWaitMax, cancellationToken).ConfigureAwait(false)) throw Busy();
        try
        {
            if (memory.IsFull) throw Busy();
            if (!await guard.WaitForRoomAsync().ConfigureAwait(false)) throw new ActorsException(MemoryAdmission.Refuse());
            var result = await send().ConfigureAwait(false);
            var bytes = (long)sizeof(char) * lengthOf(result);
            Interlocked.Add(ref _bytes, bytes);
            memory.Keep(bytes);
            return result;
        }
        finally
        {
            memory.Places.Release();
        }
    }

    public void Dispose() => memory.Release(Interlocked.Exchange(ref _bytes, 0));

    private static ActorsException Busy()
        => new(new Refusal(ActorsErrorCode.Overloaded, "The batches in progress use all the memory for them. Send this item again later."));
}
