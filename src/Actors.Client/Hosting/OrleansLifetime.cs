using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Hosting;

/// <summary>
/// Starts and stops the silo or the Orleans client of the process, so that hosted services can call Actors wherever they were registered.
/// The README has the rules.
/// </summary>
internal sealed class OrleansLifetime(IServiceProvider services) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Phase _phase;
    private HostStart? _host;
    private List<IJoinStep> _joinSteps = [];
    private Task? _start;
    private Task? _stop;

    private enum Phase
    {
        Built,
        HostStarting,
        Running,
        Stopped,
    }

    /// <summary>Whether a call can be sent without <see cref="EnterAsync"/>.</summary>
    internal bool IsRunning => _phase == Phase.Running;

    internal bool HasStopped => _phase == Phase.Stopped;

    /// <summary>The hosted service of Orleans, which the host no longer runs itself. Null until the host creates its services.</summary>
    internal IHostedService? Orleans { get; set; }

    /// <summary>The host has begun its start.</summary>
    internal void OnHostStarting(CancellationToken cancellationToken)
    {
        List<IHostedService> hosted = [.. services.GetServices<IHostedService>()];

        // Created now, because a step can note the moment of the host's start. A tool that builds the host registers nothing.
        if (!BuildTool.IsRunning) _joinSteps = [.. services.GetServices<IJoinStep>()];

        _host = new HostStart(hosted, ExecutionContext.Capture(), cancellationToken);
        MoveTo(Phase.HostStarting);
    }

    /// <summary>Runs each <see cref="StartupStep"/> that has not run yet, in the order of their registration.</summary>
    internal async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var steps = services.GetServices<IHostedService>().OfType<StartupStep>();
        foreach (var step in steps) await step.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The host's start has reached the place where Orleans was registered.</summary>
    internal async Task StartInPlaceAsync(CancellationToken cancellationToken)
    {
        if (BuildTool.IsRunning) return;
        await PrepareAsync(cancellationToken).ConfigureAwait(false);
        Task start;
        lock (_lock)
        {
            if (_start is null) MoveTo(Phase.Running);
            start = _start ??= StartAsync([], cancellationToken);
        }

        await start.ConfigureAwait(false);
        _reached.TrySetResult();
    }

    /// <summary>Lets calls pass. The startup tasks of Orleans can call Actors, and must not wait for the start that runs them.</summary>
    internal void Open() => MoveTo(Phase.Running);

    /// <summary>Waits for <see cref="StartInPlaceAsync"/>, without causing an early start. Returns false if it was cancelled.</summary>
    internal async Task<bool> WaitForPlaceAsync(CancellationToken cancellationToken)
    {
        await _reached.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _reached.Task.IsCompleted;
    }

    /// <summary>Returns when a call can be sent.</summary>
    /// <exception cref="ActorsException">It cannot be sent at this point of the host's life.</exception>
    internal async Task EnterAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var phase = _phase;
        if (phase == Phase.Stopped) throw LifetimeRefusals.Stopped();
        if (BuildTool.IsRunning) throw LifetimeRefusals.InBuild();
        if (phase == Phase.Built && Orleans is null) throw LifetimeRefusals.NotStarted();
        if (phase == Phase.HostStarting)
        {
            await StartEarly(_host!).WaitAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        // The call may run in the background, while the host goes on.
        await _decided.Task.WaitAsync(limit, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (_phase == Phase.Built) throw LifetimeRefusals.NotStarted();
        if (_phase == Phase.HostStarting) throw LifetimeRefusals.NotReached();
        if (_phase == Phase.Stopped) throw LifetimeRefusals.Stopped();
    }

    /// <summary>Stops Orleans once. Only the first caller gets a failure.</summary>
    internal async Task StopAsync(CancellationToken cancellationToken)
    {
        bool isFirst;
        lock (_lock)
        {
            isFirst = _stop is null;
            _stop ??= Task.Run(() => StopOrleansAsync(cancellationToken), CancellationToken.None);
        }

        await _stop.ConfigureAwait(isFirst ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Refuses all further calls.</summary>
    internal void Close()
    {
        MoveTo(Phase.Stopped);
        _decided.TrySetResult();
    }

    public void Dispose() => Close();

    private Task StartEarly(HostStart host)
    {
        lock (_lock)
        {
            // The loops of Orleans would otherwise keep the trace and the other ambient state of this call.
            if (host.Context is { } context) ExecutionContext.Run(context, Begin, null);
            else Begin(null);
            return _start!;
        }

        void Begin(object? state) => _start ??= StartAsync(host.Services, host.Cancellation);
    }

    /// <summary>Also starts those of the given services that the first calls need.</summary>
    private Task StartAsync(IReadOnlyList<IHostedService> hosted, CancellationToken cancellationToken)
    {
        return Task.Run(RunAsync, CancellationToken.None);

        async Task RunAsync()
        {
            // The silo serves all tenants, whichever one the code has that starts the host.
            ActorsContext.Empty.Enter();
            await PrepareAsync(cancellationToken).ConfigureAwait(false);
            await Orleans!.StartAsync(cancellationToken).ConfigureAwait(false);
            foreach (var step in _joinSteps) await step.RunAsync(cancellationToken).ConfigureAwait(false);
            foreach (var service in hosted.OfType<IEarlyService>()) await service.StartAsync(cancellationToken).ConfigureAwait(false);
            Open();
            _decided.TrySetResult();
        }
    }

    private async Task StopOrleansAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_start is not { } start) return;

            // An early start can still be under way. Its caller gets its failure.
            await start.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Orleans!.StopAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Close();
        }
    }

    private void MoveTo(Phase phase)
    {
        lock (_lock)
        {
            if (phase > _phase) _phase = phase;
        }
    }

    private sealed record HostStart(IReadOnlyList<IHostedService> Services, ExecutionContext? Context, CancellationToken Cancellation);
}
