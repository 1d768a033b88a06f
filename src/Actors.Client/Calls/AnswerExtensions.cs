namespace Actors.Calls;

/// <summary>Waits for the answer to an attempt.</summary>
internal static class AnswerExtensions
{
    /// <summary>Most attempts are with other silos, and are answered in this time. They then pay nothing for the signal.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);

    /// <exception cref="TimeoutException">The limit has passed.</exception>
    /// <exception cref="SiloUnavailableException">A silo is lost, and may have taken the attempt with it.</exception>
    internal static Task<T> WaitUnlessLostAsync<T>(
        this Task<T> answer, TimeSpan limit, TimeProvider time, CancellationToken loss, CancellationToken cancellationToken)
        => loss.CanBeCanceled && limit > Patience
            ? WatchAsync(answer, limit, time, loss, cancellationToken)
            : answer.WaitAsync(limit, time, cancellationToken);

    private static async Task<T> WatchAsync<T>(
        Task<T> answer, TimeSpan limit, TimeProvider time, CancellationToken loss, CancellationToken cancellationToken)
    {
        await ((Task)answer).WaitAsync(Patience, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (answer.IsCompleted) return await answer.ConfigureAwait(false);

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(loss, cancellationToken);
        try
        {
            return await answer.WaitAsync(limit - Patience, time, ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (loss.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new SiloUnavailableException("A silo was lost while the request had no answer.");
        }
    }
}
