using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The messages that were added under one execution strategy. When the strategy runs the application's code again, this finds the message
/// of the failed run that a new one repeats.
/// </summary>
internal sealed class RetriedMessages
{
    private static readonly ConditionalWeakTable<ExecutionStrategy, RetriedMessages> Strategies = [];

    private readonly Dictionary<string, TargetMessages> _targets = [];
    private OutboxMessage? _last;
    private int _run;

    /// <summary>Adds a message to the current strategy. Returns null if there is none, or if this is its first run.</summary>
    /// <param name="message">The message.</param>
    /// <param name="isUnsaved">Whether a message is in the context, and waits for a save.</param>
    internal static Repetition? Add(OutboxMessage message, Predicate<OutboxMessage> isUnsaved)
    {
        if (ExecutionStrategy.Current is not { } strategy) return null;

        var messages = Strategies.GetOrCreateValue(strategy);
        var run = FailuresOf(strategy).Count;
        lock (messages._targets)
        {
            var repetition = messages.Add(message, run, isUnsaved);
            return run == 0 ? null : repetition;
        }
    }

    // A protected member. No event of a context says that its strategy runs the application's code again.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> FailuresOf(ExecutionStrategy strategy);

    private Repetition Add(OutboxMessage message, int run, Predicate<OutboxMessage> isUnsaved)
    {
        // The application uses the strategy for other work, or goes on after a commit.
        var isNewWork = run < _run || (run == 0 && _last is { IsCommitted: true });
        if (isNewWork) _targets.Clear();
        if (run > _run)
        {
            foreach (var earlier in _targets.Values) earlier.Rewind();
        }

        _run = run;
        _last = message;
        if (!_targets.TryGetValue(message.Target, out var target)) _targets[message.Target] = target = new TargetMessages();
        return target.Add(message, isUnsaved);
    }

    /// <summary>The messages to one target: first those of the current run, and then those that only earlier runs have added.</summary>
    private sealed class TargetMessages
    {
        private readonly List<OutboxMessage> _all = [];
        private int _position;

        internal void Rewind() => _position = 0;

        /// <summary>Searches only forward. The same ids in another order would make the messages of two runs wait for each other.</summary>
        internal Repetition Add(OutboxMessage message, Predicate<OutboxMessage> isUnsaved)
        {
            var index = _all.FindIndex(_position, earlier => !earlier.IsCommitted && earlier.IsLike(message));
            var repeated = index < 0 ? null : _all[index];
            var repeatsCommit = repeated is null && _all.FindIndex(_position, earlier => earlier.HasSameData(message)) >= 0;
            if (repeated is null)
            {
                index = _position;
                _all.Insert(index, message);
            }
            else if (!isUnsaved(repeated))
            {
                _all[index] = message;
            }

            _position = index + 1;
            var next = _all.Skip(_position).FirstOrDefault(later => !later.IsStart && isUnsaved(later));
            return new Repetition(repeated, next, repeatsCommit);
        }
    }
}

/// <summary>How a message of a strategy's later run relates to those of earlier runs.</summary>
/// <param name="Repeated">The message that it repeats, which may or may not have been committed; null if there is none.</param>
/// <param name="Next">The first message of an earlier run that is still in the context, and must come after it, or null.</param>
/// <param name="RepeatsCommit">Whether it equals a message that is known to be committed. The application may mean a second one.</param>
internal sealed record Repetition(OutboxMessage? Repeated, OutboxMessage? Next, bool RepeatsCommit);
