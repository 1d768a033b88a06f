using System.Collections.Concurrent;
using Actors.Attempts;
using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>
/// The attempts of methods that still ran in this process when their saga stopped waiting, by request id. The next attempt of the request
/// waits for such an attempt, and takes its result. The README has the argument.
/// </summary>
internal sealed class AbandonedAttempts(TimeProvider time)
{
    /// <summary>How long a late result waits for the next attempt. After that, the method is called again.</summary>
    private static readonly TimeSpan ResultKept = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, Task<CommandReply>> _attempts = new(StringComparer.Ordinal);

    internal void Add(string requestId, Task<CommandReply> attempt)
    {
        _attempts[requestId] = attempt;
        _ = ForgetAsync(requestId, attempt);
    }

    /// <summary>Returns the abandoned attempt of a request if it still runs or has succeeded, and else null.</summary>
    internal Task? Find(string requestId) => _attempts.GetValueOrDefault(requestId) switch
    {
        { IsCompleted: false } running => running,
        { IsCompletedSuccessfully: true, Result: CommandReply.Done } succeeded => succeeded,
        _ => null,
    };

    /// <summary>Waits until no abandoned attempt of a request runs. Returns its reply if it has succeeded, and else null.</summary>
    /// <exception cref="StepMethodException">The attempt still runs after the timeout.</exception>
    internal async Task<CommandReply.Done?> JoinAsync(string requestId, TimeSpan timeout, CancellationToken stopping)
    {
        if (!_attempts.TryGetValue(requestId, out var attempt)) return null;
        try
        {
            // What the attempt throws is logged by the saga that has abandoned it.
            await Task.WhenAny(attempt).WaitAsync(timeout, time, stopping);
        }
        catch (TimeoutException)
        {
            throw StepMethodException.StillRunning();
        }

        _attempts.TryRemove(KeyValuePair.Create(requestId, attempt));

        // A late refusal does not count. Its attempt may not have been asked to make it final.
        return attempt.IsCompletedSuccessfully ? await attempt as CommandReply.Done : null;
    }

    private async Task ForgetAsync(string requestId, Task<CommandReply> attempt)
    {
        await Task.WhenAny(attempt).ConfigureAwait(false);
        if (attempt.IsCompletedSuccessfully) await Task.Delay(ResultKept, time).ConfigureAwait(false);
        _attempts.TryRemove(KeyValuePair.Create(requestId, attempt));
    }
}
