namespace Actors.EntityFrameworkCore;

/// <summary>Where the committed messages of an outbox are.</summary>
internal interface IMessageRows
{
    Task<List<T>> ReadAsync<T>(Func<IQueryable<OutboxMessage>, IQueryable<T>> query, CancellationToken cancellationToken);

    /// <summary>Returns how many messages have changed.</summary>
    Task<int> UpdateAsync(
        Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> which, MessageChange change, CancellationToken cancellationToken);

    /// <summary>Returns how many messages were deleted.</summary>
    Task<int> DeleteAsync(Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> which, CancellationToken cancellationToken);

    Task<bool> HasDueAsync(DueRange due, CancellationToken cancellationToken);

    Task<OutboxCensus> CountAsync(CancellationToken cancellationToken);
}

/// <summary>A change of a stored message. What is null stays as it is.</summary>
internal sealed record MessageChange
{
    internal long? DueAt { get; init; }

    /// <summary>Counts an attempt, and stores why it has failed and when the next one is made.</summary>
    internal (Failure Failure, long RetryAt)? Failed { get; init; }

    /// <summary>Ends the delay after a failure, and gives the message this time of its first attempt.</summary>
    internal long? RetriedSince { get; init; }

    internal long? RetryAt { get; init; }

    /// <summary>Makes it a new request to its target. The body of an encrypted message depends on the id.</summary>
    internal (Guid Id, string Body)? Renewed { get; init; }
}
