using System.Diagnostics.CodeAnalysis;
using Actors.Hosting;

namespace Actors.Sessions;

/// <summary>The session of this process. It is opened for the first lease, and replaced by a new one after it was lost.</summary>
/// <param name="sessions">Opens and renews sessions.</param>
/// <param name="release">Releases a lease that the service knows but the session does not.</param>
/// <param name="ttl">How long a session lives without a renewal.</param>
/// <param name="time">The clock for the session's deadline.</param>
internal sealed class ClientSessions(
    SessionClient sessions, Func<ClientSession, SessionNote, Task> release, TimeSpan ttl, TimeProvider time) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private Task<ClientSession>? _current;

    internal async Task<ClientSession> GetAsync(CancellationToken cancellationToken)
    {
        Task<ClientSession> current;
        lock (_lock)
        {
            if (!IsUsable(_current))
            {
                // The session knows that it has ended a moment before its holders do. They must know before a new session acquires their locks.
                if (_current is { IsCompletedSuccessfully: true }) _current.Result.LoseAll();
                var command = new OpenSession { Owner = $"{Environment.MachineName}:{Environment.ProcessId}", Ttl = ttl };
                _current = ClientSession.OpenAsync(sessions, release, command, time);
            }

            current = _current;
        }

        return await current.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends the session if there is one.</summary>
    public async ValueTask DisposeAsync()
    {
        Task<ClientSession>? current;
        lock (_lock)
        {
            current = _current;
            _current = null;
        }

        if (current is null) return;
        try
        {
            await (await current.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
        }
        catch (ActorsException)
        {
            // It was never opened, or the outcome is unknown. Without renewals it expires.
        }
    }

    private static bool IsUsable([NotNullWhen(true)] Task<ClientSession>? session)
        => session is not null && (!session.IsCompleted || (session.IsCompletedSuccessfully && !session.Result.HasEnded));
}

/// <summary>
/// Ends the session while the service can still be reached; the container disposes of the client too late for that. It runs before the
/// process's silo or Orleans client stops. If Actors does not stop that, it runs in its own place among the hosted services.
/// </summary>
internal sealed class SessionCloser(ActorsClient client, OrleansLifetime? orleans = null)
    : LifecycleService, ISiloStoppingHandler, ILifecycleParticipant<IClusterClientLifecycle>
{
    public override Task StopAsync(CancellationToken cancellationToken)
        => orleans is null ? CloseAsync(cancellationToken) : Task.CompletedTask;

    Task ISiloStoppingHandler.StopAsync(CancellationToken cancellationToken) => CloseAsync(cancellationToken);

    public void Participate(IClusterClientLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(SessionCloser), ServiceLifecycleStage.Last, StartAsync, CloseAsync);

    private Task CloseAsync(CancellationToken cancellationToken) => client.DisposeAsync().AsTask();
}
