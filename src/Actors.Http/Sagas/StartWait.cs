using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Sagas;

/// <summary><c>Prefer: wait=N</c> of a saga's start. No value of it is refused.</summary>
internal sealed record StartWait(TimeSpan Time) : IRequestParameter<StartWait>
{
    /// <summary>For the read that follows the wait.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    public static StartWait Read(HttpRequest request, string name)
        => new(RequestHeaders.ReadWait(RequestHeaders.WaitText(request)) ?? TimeSpan.Zero);

    public static IEnumerable<ParameterDescription> Describe(string name) => Wait.Describe(name);

    /// <summary>Returns the saga at its end or after the wait, or as it was started if it cannot be read by then.</summary>
    /// <param name="start">The start.</param>
    /// <param name="passed">How long the start has taken, which counts towards the wait.</param>
    /// <param name="time">The clock of the wait.</param>
    /// <param name="aborted">Cancelled when the caller has left.</param>
    internal async Task<SagaDescription> AwaitAsync(SagaStart start, TimeSpan passed, TimeProvider time, CancellationToken aborted)
    {
        var left = Time - passed;
        if (left <= TimeSpan.Zero || start.Saga.IsFinal) return start.Saga;
        using var late = new CancellationTokenSource(left + Grace, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(late.Token, aborted);
        try
        {
            return await start.Handle.WaitAsync(left, over.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is ActorsException or OperationCanceledException && !aborted.IsCancellationRequested)
        {
            // The refusal of a read says that nothing was changed, but the saga was started. Its status tells that it has not ended.
            return start.Saga;
        }
    }
}
