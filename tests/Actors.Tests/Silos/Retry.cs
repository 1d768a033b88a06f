using System.Diagnostics;

namespace Actors.Tests.Silos;

/// <summary>Repeats calls as a careful client does.</summary>
internal static class Retry
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <param name="call">The call.</param>
    /// <param name="repeated">Told of every call that had to be repeated.</param>
    internal static async Task<T> UntilKnownAsync<T>(Func<Task<T>> call, Action? repeated = null)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return await call();
            }
            catch (ActorsException fault) when (fault.Code is ActorsErrorCode.OutcomeUnknown or ActorsErrorCode.Unavailable && Stopwatch.GetElapsedTime(started) < Patience)
            {
                TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
                repeated?.Invoke();
            }
        }
    }
}
