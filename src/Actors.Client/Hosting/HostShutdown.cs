using System.Diagnostics.CodeAnalysis;
using Actors.Leases;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Tells jobs, steps and subscribers how far the stop of their process is, and counts those that still run. The README has the rules.
/// </summary>
[SuppressMessage("Usage", "CA2213", Justification = "Work can outlive the host, and still reads the tokens.")]
internal sealed partial class HostShutdown : LifecycleService, IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _begun = new();
    private readonly CancellationTokenSource _stranded = new();
    private readonly CancellationTokenSource _signalled = new();
    private readonly CancellationTokenSource _givenUp = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly IOptions<HostOptions> _host;
    private readonly IOptions<ShutdownLimit> _limit;
    private readonly ILogger _logger;
    private TaskCompletionSource? _idle;
    private ShutdownTimes _times;
    private int _running;

    public HostShutdown(
        IOptions<HostOptions> host, IOptions<ShutdownLimit> limit, ILogger<HostShutdown> logger, IHostApplicationLifetime? lifetime = null)
    {
        (_host, _limit, _logger) = (host, limit, logger);

        // A signal cancels this first. The host calls StoppingAsync only after other services have had their turn.
        lifetime?.ApplicationStopping.Register(Begin);
    }

    /// <summary>Is cancelled when the process begins to stop. No work begins from then on.</summary>
    internal CancellationToken Begun => _begun.Token;

    /// <summary>Is cancelled when this process will see no further job begin: no other silo goes on, or its time is over.</summary>
    internal CancellationToken Stranded => _stranded.Token;

    /// <summary>Is cancelled when the work that still runs must stop.</summary>
    internal CancellationToken Signalled => _signalled.Token;

    /// <summary>Is cancelled when nobody may wait for that work any longer.</summary>
    internal CancellationToken GivenUp => _givenUp.Token;

    internal bool HasBegun => _begun.IsCancellationRequested;

    /// <summary>How long work that was given up can still run in this process.</summary>
    internal TimeSpan TimeAfterGivingUp => _times.End - _times.GiveUp;

    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        Begin();
        return Task.CompletedTask;
    }

    internal void NoteNoSuccessor() => _stranded.CancelInBackground(_logger);

    /// <summary>Counts work as running until the result is disposed. Ask <see cref="HasBegun"/> after this call, and not before.</summary>
    internal IDisposable EnterWork()
    {
        lock (_lock) _running++;
        return new Work(this);
    }

    /// <summary>Returns when no work runs, when it is given up, or when the host has no time left. It never throws.</summary>
    internal async Task WaitForWorkAsync(CancellationToken cancellationToken)
    {
        Begin();
        Task idle;
        lock (_lock)
        {
            if (_running == 0) return;
            idle = (_idle ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, GivenUp);
        await idle.WaitAsync(TimeSpan.FromSeconds(1), over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (idle.IsCompleted || over.IsCancellationRequested) return;

        LogWaiting(_times.Signal.TotalSeconds);
        await idle.WaitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Signals and gives up what a stop without time has left running.</summary>
    public void Dispose() => _disposed.CancelInBackground(_logger);

    private void Begin()
    {
        lock (_lock)
        {
            if (HasBegun) return;
            _times = ShutdownTimes.Of(_host.Value.ShutdownTimeout);
            if (_limit.Value.WorkTime is { } limit) _times = _times.LimitedTo(limit);
            _begun.CancelInBackground(_logger);
        }

        _ = CancelLaterAsync(_stranded, _times.Signal);
        _ = CancelLaterAsync(_signalled, _times.Signal);
        _ = CancelLaterAsync(_givenUp, _times.GiveUp);
    }

    // With CancelAfter, a callback of the application that throws would end the process.
    private async Task CancelLaterAsync(CancellationTokenSource source, TimeSpan delay)
    {
        await Task.Delay(delay, TimeProvider.System, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        source.CancelInBackground(_logger);
    }

    private void Leave()
    {
        lock (_lock)
        {
            if (--_running > 0) return;
            _idle?.SetResult();
            _idle = null;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Stopping. Jobs, steps and subscribers that run have {Seconds} s from the beginning of the stop to finish.")]
    private partial void LogWaiting(double seconds);

    private sealed class Work(HostShutdown shutdown) : IDisposable
    {
        public void Dispose() => shutdown.Leave();
    }
}
