namespace Actors.Hosting;

/// <summary>
/// Prepares what a silo needs. It runs once, just before Orleans starts, so an earlier service of the application can create the database.
/// </summary>
internal abstract class StartupStep : LifecycleService
{
    private readonly Lock _lock = new();
    private Task? _prepared;

    public sealed override Task StartAsync(CancellationToken cancellationToken)
        => BuildTool.IsRunning ? Task.CompletedTask : RunOnceAsync(cancellationToken);

    internal Task RunOnceAsync(CancellationToken cancellationToken)
    {
        lock (_lock) return _prepared ??= PrepareAsync(cancellationToken);
    }

    protected abstract Task PrepareAsync(CancellationToken cancellationToken);
}
