using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Actors.Records;

/// <summary>One reader of a record's changes. It keeps only the newest state that it has not read.</summary>
internal sealed class Observer<T>(IObservedRecord<T> record, long? seenVersion, Action<Observer<T>> leave) : IDisposable
    where T : class
{
    private readonly Channel<Observation<T>> _newest = Channel.CreateBounded<Observation<T>>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

    private long _highest = seenVersion ?? 0;
    private volatile Exception? _failure;

    /// <summary>The version that the reader has, 0 for an absent record, or null before the first.</summary>
    internal long? SeenVersion { get; private set; } = seenVersion;

    /// <summary>Returns the states until the last one, and then leaves. Each enumeration has its own observer.</summary>
    internal static async IAsyncEnumerable<T?> ReadAllAsync(
        Func<Observer<T>> join, CancellationToken stopping, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping, cancellationToken);
        using var observer = join();
        while (true)
        {
            var (observation, isNew) = await observer.NextAsync(ended.Token).ConfigureAwait(false);
            if (isNew) yield return observation.Value;
            if (observation.IsLast) yield break;
        }
    }

    /// <summary>Waits for the current state, and later for the next one. It is not new if the reader has its version.</summary>
    /// <exception cref="ActorsException">The record was purged or went back, or the service does not respond.</exception>
    internal async ValueTask<(Observation<T> Observation, bool IsNew)> NextAsync(CancellationToken cancellationToken)
    {
        // Before a state is taken, so that a wait that has timed out loses none.
        cancellationToken.ThrowIfCancellationRequested();
        Observation<T>? next;
        while (!_newest.Reader.TryRead(out next))
        {
            if (!await _newest.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false)) throw Failure();
        }

        if (Check(next) is { } refusal) throw record.ExceptionOf(refusal);

        var isNew = next.Version != SeenVersion;
        SeenVersion = next.Version;
        _highest = Math.Max(_highest, next.Version);
        return (next, isNew);
    }

    internal void Offer(Observation<T> observation) => _newest.Writer.TryWrite(observation);

    /// <summary>Ends the observer. An unread state is dropped, because it may have been purged.</summary>
    internal void Fail(Exception failure)
    {
        _failure = failure;
        _newest.Reader.TryRead(out _);
        _newest.Writer.TryComplete();
    }

    public void Dispose() => leave(this);

    // Each throw adds to an exception's stack trace, so thousands of observers must not share one.
    private Exception Failure() => _failure is ActorsException refused
        ? record.ExceptionOf(refused.Refusal)
        : new InvalidOperationException($"'{record.Name}' cannot be observed. {_failure!.Message}", _failure);

    private Refusal? Check(Observation<T> next)
    {
        if (next.Value is null) return _highest > 0 ? record.RefuseAbsence() : null;
        if (next.Version >= _highest) return null;

        var detail = $"'{record.Name}' has version {next.Version}, but version {_highest} was seen. That version was lost in a restore, "
            + "or belongs to something else. Observe it again from the start.";
        return new Refusal(ActorsErrorCode.VersionAhead, detail).With("version", next.Version);
    }
}
