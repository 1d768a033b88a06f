using Actors.Calls;
using Actors.Records;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Cluster;

/// <summary>The state of the store.</summary>
internal static class StoreEndpoints
{
    // A silo waits this long for a database, so an earlier retry would only wait again.
    private static readonly TimeSpan DatabaseWait = TimeSpan.FromSeconds(3);

    internal static void MapStore(this IEndpointRouteBuilder v1) => v1.MapGet("/store", DescribeAsync)
        .WithName("DescribeStore").WithSummary("Returns the databases, the last backup and the last recovery.").WithTags("Cluster");

    private static async Task<Ok<StoreBody>> DescribeAsync(GrainCalls calls, CancellationToken cancellationToken)
    {
        var store = await calls.ReadAsync(
            attempt => calls.Grain<IStoreGrain>(GrainTypes.Store, "0").DescribeAsync(attempt), cancellationToken, DatabaseWait)
            .ConfigureAwait(false);
        return TypedResults.Ok(new StoreBody(
            [.. store.Databases.Select(database => new DatabaseBody(database.Id, database.Slots, database.Fault is null, database.Fault))],
            store.Epoch,
            store.RecoveredAt,
            (long)Math.Ceiling(store.HoldLeft.TotalSeconds),
            store.BackupAt,
            (long?)store.BackupAge?.TotalSeconds));
    }

    /// <summary>The store, as one silo sees it.</summary>
    /// <param name="Databases">Its databases, in the order of their slots.</param>
    /// <param name="Epoch">0 until the first recovery. All tokens, terms and versions that were issued since are above it.</param>
    /// <param name="RecoveredAt">When it was last recovered after a restore; null if never.</param>
    /// <param name="HoldSeconds">For about how much longer no lock, role or partition is granted after a recovery. Usually 0.</param>
    /// <param name="BackupAt">When 'actors store backup' made the last backup; null if never, or if no database answers.</param>
    /// <param name="BackupAgeSeconds">The age of that backup, by the clock of the database.</param>
    internal sealed record StoreBody(
        IReadOnlyList<DatabaseBody> Databases,
        long Epoch,
        DateTimeOffset? RecoveredAt,
        long HoldSeconds,
        DateTimeOffset? BackupAt,
        long? BackupAgeSeconds);

    /// <summary>A database of the store.</summary>
    /// <param name="Id">Its id, which logs and backups also use.</param>
    /// <param name="Slots">The range of slots whose records it keeps.</param>
    /// <param name="Healthy">Whether it answers.</param>
    /// <param name="Fault">Why it cannot be used; null if it can.</param>
    internal sealed record DatabaseBody(string Id, string Slots, bool Healthy, string? Fault);
}
