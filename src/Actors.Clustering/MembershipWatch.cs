using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Clustering;

/// <summary>
/// Exits the process if the membership table was lost, so that its supervisor restarts it and all silos join the new table. Orleans
/// itself would continue with the members that it remembers. In tests, a silo that started after the loss then formed a second cluster
/// permanently, and the first cluster could no longer declare dead silos dead. The process exits at once, as after kill -9. That is safe
/// for all state, and it is the best tested way to stop.
/// </summary>
internal sealed partial class MembershipWatch(
    IMembershipTable table, ISiloStatusOracle silo, TimeProvider time, ILogger<MembershipWatch> logger)
    : PeriodicService("read the membership table", time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly MembershipMemory _memory = new();
    private readonly SiloCount _count = new(time);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RepeatAsync(LookAsync, Interval, stoppingToken);

    // A table that cannot be read is not lost. The silos continue with the members that they know, and Orleans logs a warning.
    protected override LogLevel FailureLevel => LogLevel.Debug;

    private async Task LookAsync(CancellationToken stopping)
    {
        if (silo.CurrentStatus != SiloStatus.Active) return;
        var data = await ReadAsync(stopping).ConfigureAwait(false);
        var active = data.Members.Count(member => member.Item1.Status == SiloStatus.Active);
        if (_count.IsFewForLong(active)) LogFew(Logger, active, SiloCount.Advised);
        var loss = _memory.Look(data.Version.Version, data.TryGet(silo.SiloAddress) is not null);
        if (loss is not null && silo.CurrentStatus == SiloStatus.Active) End(loss);
    }

    private async Task<MembershipTableData> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (RedisFaults.IsMissing(exception) || PostgresMembership.IsMissing(exception))
        {
            // The table does not exist. It was lost, and no silo has started since and created it again.
            return new MembershipTableData(new TableVersion(0, "0"));
        }
    }

    private void End(string loss)
    {
        LogLost(Logger, loss);
        ProcessEnd.Now($"The membership table was lost: {loss}. This silo exits. Its supervisor must restart it to join the new table.");
    }

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "The membership table was lost: {Loss}. This silo exits. Its supervisor must restart it to join the new table.")]
    private static partial void LogLost(ILogger logger, string loss);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The cluster has {Active} active silos. Run at least {Advised}, so that one silo alone cannot stop the service "
            + "or declare another one dead.")]
    private static partial void LogFew(ILogger logger, int active, int advised);
}
