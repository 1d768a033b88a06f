using Actors.Commands;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>Undoes requests of one entity, or bars them. The README explains why a request cannot be executed after its undo.</summary>
internal sealed partial class Undos(RecordKey key, RecordCell<EntityState> cell, CommandCommits commits, ILogger logger)
{
    // By the id of the request that is being undone. Each task completes when the undo has ended, and never fails.
    private readonly Dictionary<string, Task> _running = [];

    /// <summary>Returns the undo that a request must wait for; null if there is none.</summary>
    internal Task? FindRunning(string? requestId) => requestId is null ? null : _running.GetValueOrDefault(requestId);

    /// <summary>Executes an undo if its request has changed something.</summary>
    /// <param name="call">The undo.</param>
    /// <param name="undoes">The id of the request.</param>
    /// <param name="execute">Runs the undo's handler.</param>
    internal async Task<InboxReply> ExecuteAsync(CommandCall call, string undoes, CommandDecider execute)
    {
        while (FindRunning(undoes) is { } earlierUndo) await earlierUndo;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _running.Add(undoes, ended.Task);
        try
        {
            await cell.WhenSettledAsync(undoes);
            var tenant = ScopedRequests.TenantOf(call, Tenants.Current);
            if (await ScopedRequests.FindReceiptAsync(cell, undoes, tenant) is not { } receipt) return await BarAsync(call, undoes, tenant);
            if (!EntityReceipts.HasChanged(receipt)) return await commits.CommitAsync(call, UndoNothing);
            return await commits.CommitAsync(call, execute);
        }
        finally
        {
            _running.Remove(undoes);
            ended.SetResult();
        }
    }

    private static Decision<EntityState, CommandReply> UndoNothing(RecordImage<EntityState> image, Moment now)
        => Decide.Keep<EntityState, CommandReply>(EntityMachine.NothingUndone(image));

    private async Task<InboxReply> BarAsync(CommandCall call, string undoes, string? tenant)
    {
        var bar = EntityReceipts.Bar(undoes, commits.RetentionOf(call)) with { RequestId = Ownership.ScopeRequestId(undoes, tenant) };
        var result = await commits.CommitAsync(call, (image, now) => EntityMachine.Bar(image, bar, now));
        LogBarred(undoes, key);
        return result;
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Request '{RequestId}' of '{Key}' was undone before it arrived. If it arrives later, it is refused.")]
    private partial void LogBarred(string requestId, RecordKey key);
}
