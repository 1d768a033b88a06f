namespace Actors.Entities;

/// <summary>
/// How current a read must be. Without any value it is linearizable. Otherwise it may be answered from the cache of this process.
/// </summary>
public sealed record ReadOptions
{
    /// <summary>
    /// A version of the entity that the caller has seen, in a read or in the result of a command. The result is not older. 0 means that the
    /// entity did not exist, and makes the read linearizable. Default: null, the caller has seen none.
    /// </summary>
    public long? MinVersion { get; init; }

    /// <summary>
    /// The result contains every change that was acknowledged at least this long before the read began. No copy is kept longer than
    /// 5 minutes. Default: null, which means 1 s with a <see cref="MinVersion"/>, and 0 without one.
    /// </summary>
    /// <remarks>Until the copy is too old, a read can return an entity that was deleted or purged.</remarks>
    public TimeSpan? MaxAge { get; init; }
}
