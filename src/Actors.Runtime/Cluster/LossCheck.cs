using Actors.Storage;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Services;
using Orleans.Services;

namespace Actors.Cluster;

/// <summary>What the store cannot know about lost databases: whether another silo still reaches one, and who needs their events.</summary>
internal sealed class LossCheck(IServiceProvider services, IStoredCursors cursors, IClusterMembershipService membership)
    : GrainServiceClient<IDatabaseProbe>(services)
{
    internal async Task<Refusal?> FindObstacleAsync(string[] databases, CancellationToken cancellationToken)
    {
        var asking = membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status is SiloStatus.Active or SiloStatus.ShuttingDown)
            .Select(member => AskAsync(member.SiloAddress, databases, cancellationToken));
        return (await Task.WhenAll(asking)).FirstOrDefault(obstacle => obstacle is not null);
    }

    /// <summary>Returns the names of the subscriptions that have not passed the last events of the databases.</summary>
    internal async Task<List<string>> FindBehindAsync(LossSummary loss, CancellationToken cancellationToken)
    {
        var lastEvents = loss.LastEvents;
        if (lastEvents.Values.All(last => last == default)) return [];
        return await cursors.ListAsync([.. lastEvents.Keys], cancellationToken)
            .Where(stored => IsBehind(stored.Cursor))
            .Select(stored => stored.Reader)
            .Distinct()
            .ToListAsync(cancellationToken);

        bool IsBehind(string cursor)
        {
            var positions = (FeedCursor.TryParse(cursor) ?? FeedCursor.Start).Positions;
            return lastEvents.Any(last => positions.GetValueOrDefault(last.Key) < last.Value);
        }
    }

    private async Task<Refusal?> AskAsync(SiloAddress silo, string[] databases, CancellationToken cancellationToken)
    {
        try
        {
            if (await GetGrainService(silo).FindAnsweringAsync(databases, cancellationToken) is not [var answering, ..]) return null;
            return Refuse(
                $"The database {answering} still answers the silo {silo}, so it is not lost.",
                $"To retire it, run 'actors store drain {answering} --locks' and 'actors store remove {answering}'.");
        }
        catch (Exception exception) when (exception is TimeoutException or OrleansException)
        {
            return Refuse($"The silo {silo} does not answer.", "Repeat the request when it does, or when it has left the cluster.");
        }
    }

    private static Refusal Refuse(string obstacle, string advice)
        => new(ActorsErrorCode.StoreChangeRefused, $"{obstacle} Nothing was changed. {advice}");
}

/// <summary>The readers of events whose positions are in the store.</summary>
internal interface IStoredCursors
{
    /// <summary>Lists the cursors that the databases beside the lost ones have.</summary>
    IAsyncEnumerable<(string Reader, string Cursor)> ListAsync(IReadOnlyList<string> lost, CancellationToken cancellationToken);
}

/// <summary>Tells other silos which members of the store this one reaches.</summary>
internal sealed class DatabaseProbe(GrainId id, Silo silo, ILoggerFactory loggers, RecordStore store)
    : GrainService(id, silo, loggers), IDatabaseProbe
{
    public Task<string[]> FindAnsweringAsync(string[] databases, CancellationToken cancellationToken)
        => store.Growth.Losses.FindAnsweringAsync([.. databases.Intersect(store.Map.MemberIds)], cancellationToken);
}

/// <summary>The databases as one silo reaches them.</summary>
[Alias("Actors.Cluster.IDatabaseProbe")]
internal interface IDatabaseProbe : IGrainService
{
    /// <summary>Returns those of the databases that are members and answer. A lost machine takes the connection's whole timeout.</summary>
    [Alias("FindAnswering"), ResponseTimeout("00:00:30")]
    Task<string[]> FindAnsweringAsync(string[] databases, CancellationToken cancellationToken);
}
