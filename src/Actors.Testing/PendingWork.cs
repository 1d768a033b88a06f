using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Testing;

/// <summary>Runs the <see cref="IPendingWork"/> of applications, such as an outbox, for one wait of a test.</summary>
internal sealed class PendingWork(IEnumerable<IServiceProvider> hosts, TimeSpan? timeout, CancellationToken cancellationToken)
{
    private readonly IPendingWork[] _all = [.. hosts.SelectMany(host => host.GetServices<IPendingWork>())];

    // A short timeout must not cancel every attempt before it is done.
    private readonly TimeSpan _limit = timeout > Settling.TimeoutDefault || timeout == Timeout.InfiniteTimeSpan
        ? timeout.Value
        : Settling.TimeoutDefault;

    /// <summary>Does what is due. Returns null if there was nothing, and otherwise who had work.</summary>
    /// <exception cref="TimeoutException">The work does not return.</exception>
    internal async Task<string?> DrainAsync()
    {
        string? found = null;
        foreach (var work in _all)
        {
            if (await DrainAsync(work).ConfigureAwait(false)) found = $"{work.GetType().Name} keeps finding work.";
        }

        return found;
    }

    /// <summary>Returns null if neither this work nor the other has anything to do. Each can cause the other.</summary>
    internal async Task<string?> DrainAroundAsync(Func<Task<string?>> findOther)
    {
        if (_all.Length == 0) return await findOther().ConfigureAwait(false);

        // The work also runs in the background. It can finish a piece right after a look at the other, so that is repeated.
        Func<Task<string?>>[] looks = [DrainAsync, findOther, DrainAsync, findOther, DrainAsync];
        foreach (var look in looks)
        {
            if (await look().ConfigureAwait(false) is { } found) return found;
        }

        return null;
    }

    private async Task<bool> DrainAsync(IPendingWork work)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(_limit);
        try
        {
            return await work.DrainAsync(limited.Token).WaitAsync(limited.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limited.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            var name = work.GetType().Name;
            throw new TimeoutException(FormattableString.Invariant($"{name} has not finished within {_limit.TotalSeconds} s."));
        }
    }
}
