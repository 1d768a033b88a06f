namespace Actors.Hosting;

/// <summary>Prepares what a silo needs. It runs once: in the first phase of the host's start, or before that for an early call.</summary>
internal abstract class StartupStep : LifecycleService
{
    private readonly Lock _lock = new();
    private Task? _prepared;

    public sealed override Task StartingAsync(CancellationToken cancellationToken)
        => BuildTool.IsRunning ? Task.CompletedTask : RunOnceAsync(cancellationToken);

    internal Task RunOnceAsync(CancellationToken cancellationToken)
    {
        lock (_lock) return _prepared ??= PrepareAsync(cancellationToken);
    }

    protected abstract Task PrepareAsync(CancellationToken cancellationToken);
}
