using System.Collections.Immutable;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>Ends the pause of the store, or lists what that would set off. Storage exceptions cannot cross the network.</summary>
internal sealed partial class StoreResumer(StoreAdministration store, IDueDeliveries deliveries, ILogger<StoreResumer> logger)
{
    internal async Task<StoreReply<StoreResumption>> ResumeAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        try
        {
            if (isDryRun) return new(await PreviewAsync(cancellationToken), null);
            return new(new StoreResumption(await store.Pause.ResumeAsync(cancellationToken), []), null);
        }
        catch (MemberUnavailableException exception)
        {
            var detail = $"{exception.Message} Nothing was changed. Repeat the request when all databases answer. "
                + "If one is lost, run 'actors store give-up' first.";
            return new(null, new Refusal(ActorsErrorCode.StoreChangeRefused, detail));
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(exception);
            var cause = $"A database failed: {exception.Message.TrimEnd('.')}.";
            var failure = isDryRun
                ? new Refusal(ActorsErrorCode.Unavailable, $"{cause} Nothing was changed. Try again.")
                : new Refusal(ActorsErrorCode.OutcomeUnknown, $"{cause} The store may still be paused. It is safe to repeat the request.");
            return new(null, failure);
        }
    }

    private static DueWork Describe(DueGroup group)
        => new(group.Kind, group.Status, group.Count, [.. group.First.Select(record => new DueItem(record.Key.Key, record.DueAt))]);

    private async Task<StoreResumption> PreviewAsync(CancellationToken cancellationToken)
    {
        if (!await store.Pause.ReadAsync(cancellationToken)) return new StoreResumption(WasPaused: false, []);
        var records = await store.Pause.CountDueAsync(cancellationToken);
        var acting = records.Where(group => DueWork.Acts(group.Kind));
        var subscriptions = await deliveries.FindAsync(cancellationToken);
        ImmutableArray<DueWork> due = [.. acting.Concat(subscriptions).Select(Describe)];
        return new StoreResumption(WasPaused: true, due);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A request to resume the store has failed.")]
    private partial void LogFailed(Exception exception);
}

/// <summary>Finds the deliveries that wait. They have no due time in the store.</summary>
internal interface IDueDeliveries
{
    Task<IReadOnlyList<DueGroup>> FindAsync(CancellationToken cancellationToken);
}
