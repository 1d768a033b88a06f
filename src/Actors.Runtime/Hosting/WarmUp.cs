using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>
/// Most of a start is the compilation of code at its first call, on one thread. This runs some of that code earlier, on another thread,
/// while the host creates the silo. Nothing waits for it or depends on it.
/// </summary>
internal sealed partial class WarmUp : LifecycleService, IDisposable
{
    private static int Hosts;

    private readonly CancellationTokenSource _ended = new();
    private readonly ILogger _logger;

    /// <summary>Begins here, because a starting host creates all its services, and with them the silo, before it calls any.</summary>
    public WarmUp(IEnumerable<IWarmedDatabase> databases, IEnumerable<IWarmedFeature> features, ILogger<WarmUp> logger)
    {
        _logger = logger;

        // Later hosts of the process find the code compiled.
        var pays = Environment.ProcessorCount > 1 && !BuildTool.IsRunning && Interlocked.Increment(ref Hosts) == 1;
        if (!pays) return;

        var database = databases.FirstOrDefault(one => one.MayConnect);
        _ = Task.Run(() => RunAsync(database, features));
    }

    public void Dispose() => _ended.Cancel();

    private async Task RunAsync(IWarmedDatabase? database, IEnumerable<IWarmedFeature> features)
    {
        try
        {
            var connecting = database?.WarmUpAsync(_ended.Token) ?? Task.CompletedTask;
            foreach (var feature in features) feature.WarmUp();
            await connecting.ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            LogFailed(_logger, exception.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The warm-up has failed. If the cause lasts, the start reports it: {Fault}")]
    private static partial void LogFailed(ILogger logger, string fault);
}

/// <summary>A feature that takes long to compile at its first use.</summary>
internal interface IWarmedFeature
{
    /// <summary>Must have no effect, and must use none of the application's classes.</summary>
    void WarmUp();
}
