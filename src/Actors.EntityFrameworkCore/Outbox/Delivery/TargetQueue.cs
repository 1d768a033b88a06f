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

    internal async Task<string> TakeAsync(CancellationToken cancellationToken)
    {
        var target = await _waiting.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        lock (_phases) _phases[target] = Phase.Taken;
        return target;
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
