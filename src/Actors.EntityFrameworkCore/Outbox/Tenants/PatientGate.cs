using System.Diagnostics.CodeAnalysis;

namespace Actors.EntityFrameworkCore;

/// <summary>Lets a few calls run at once. One that is slow gives up its place, so a database that hangs holds up no others.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class PatientGate(int places)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _places = new(places);

    internal async Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        await _places.WaitAsync(cancellationToken).ConfigureAwait(false);

        // On another thread, because the application's code can block.
        var running = Task.Run(work, CancellationToken.None);
        await ((Task)running).WaitAsync(Patience, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _places.Release();
        return await running.ConfigureAwait(false);
    }
}
