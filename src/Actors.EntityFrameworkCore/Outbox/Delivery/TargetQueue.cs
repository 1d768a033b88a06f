using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Actors.EntityFrameworkCore;

/// <summary>The targets that this process is to look at. One worker has a target at a time.</summary>
internal sealed class TargetQueue
{
    /// <summary>A sweep finds what does not fit.</summary>
    private const int TargetsMax = 10_000;

    private readonly Channel<string> _waiting = Channel.CreateUnbounded<string>();
    private readonly Dictionary<string, Phase> _phases = [];

    private enum Phase
    {
        Waiting,
        Taken,
        TakenAndAddedAgain,
    }

    internal int Count => _waiting.Reader.Count;

    /// <summary>Whether no target waits, and no worker has one.</summary>
    internal bool IsIdle
    {
        get
        {
            lock (_phases) return _phases.Count == 0;
        }
    }

    internal void Add(IEnumerable<string> targets)
    {
        lock (_phases)
        {
            foreach (var target in targets)
            {
                if (!_phases.TryGetValue(target, out var phase)) Enqueue(target);
                else if (phase == Phase.Taken) _phases[target] = Phase.TakenAndAddedAgain;
            }
        }
    }

    internal async IAsyncEnumerable<string> TakeAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var target in _waiting.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            lock (_phases) _phases[target] = Phase.Taken;
            yield return target;
        }
    }

    /// <summary>Gives a target back. It goes to the end of the queue if it may have more messages.</summary>
    internal void Release(string target, bool hasMore)
    {
        lock (_phases)
        {
            _phases.Remove(target, out var phase);
            if (hasMore || phase == Phase.TakenAndAddedAgain) Enqueue(target);
        }
    }

    private void Enqueue(string target)
    {
        if (_phases.Count >= TargetsMax) return;
        _phases[target] = Phase.Waiting;
        _waiting.Writer.TryWrite(target);
    }
}
