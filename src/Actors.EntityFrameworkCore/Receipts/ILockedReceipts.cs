using Actors.Participant;

namespace Actors.EntityFrameworkCore;

/// <summary>The receipts of a context, while that of one request is locked. Changes are dropped unless they are committed.</summary>
internal interface ILockedReceipts
{
    /// <summary>Whether the request had no receipt.</summary>
    bool IsNew { get; }

    /// <summary>Locks the receipt of a step too, and so waits for an attempt of it that is in progress.</summary>
    Task<StepOutcome> LockStepAsync(string stepId);

    Task<RecordedResponse> ReadResponseAsync();

    Task MarkUndoneAsync(string stepId);

    /// <summary>Marks the point to which <see cref="DropWorkAsync"/> returns.</summary>
    Task BeginWorkAsync();

    /// <summary>Drops the changes of the work, and keeps the lock.</summary>
    Task DropWorkAsync();

    /// <summary>Stores the response in the request's receipt, and commits.</summary>
    Task CommitAsync(RecordedResponse response);
}
