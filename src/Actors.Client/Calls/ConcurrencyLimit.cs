namespace Actors.Calls;

/// <summary>
/// How many calls of a process may be in progress. It rises while answers are quick, and falls when they are late. README.md in this folder
/// has the rules. Not thread-safe.
/// </summary>
/// <param name="attemptTimeout">The client's setting. It is raised for slow stores, so it also defines a late answer.</param>
internal sealed class ConcurrencyLimit(TimeSpan attemptTimeout)
{
    /// <summary>So many calls never wait unless answers take seconds. They also fill a commit well.</summary>
    internal const int Usual = 64;

    private const int Least = 8;

    // More than 2, so that one overloaded silo of three lowers the limit.
    private const int LatePenalty = 4;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _unit = attemptTimeout > Period ? attemptTimeout : Period;
    private Tally _current;
    private Tally _previous;
    private TimeSpan _periodEnd;

    internal int Value { get; private set; } = Usual;

    /// <summary>After this time a call gives up its place. While all answers are quick, a slow call is in no queue with them.</summary>
    internal TimeSpan StuckAfter => HasAnswers && !HasLateAnswers ? Late * 2 : VeryLate;

    /// <summary>About how many places become free in a second.</summary>
    internal int FreedPerSecond => Math.Max(_current.Freed, _previous.Freed);

    internal bool HasAnswers => _current.HasAnswer || _previous.HasAnswer;

    internal bool HasLateAnswers => _current.IsLate || _previous.IsLate;

    private TimeSpan Late => _unit / 4;

    private TimeSpan VeryLate => _unit * 2;

    /// <summary>Call this before the other members, each time.</summary>
    internal void AdvanceTo(TimeSpan now, int inProgress)
    {
        if (now >= _periodEnd)
        {
            _previous = now < _periodEnd + Period ? _current : new Tally { Peak = inProgress };
            _current = new Tally { Peak = inProgress };
            _periodEnd = now + Period;

            // A limit that was earned by cheap work must not admit a burst of expensive work later.
            Value = Math.Min(Value, Math.Max(Usual, _previous.Peak));
            if (_previous.Peak == 0) Value = Usual;
        }

        _current.Peak = Math.Max(_current.Peak, inProgress);
    }

    internal void OnAnswered(TimeSpan duration, bool othersWait)
    {
        _current.HasAnswer = true;
        _current.IsLate |= duration > Late;
        if (duration > VeryLate) Value = Math.Max(Least, Value / 2);
        else if (Value < Usual) Value++;
        else if (duration > Late) Value = Math.Max(Usual, Value - LatePenalty);
        else if (othersWait) Value++;
    }

    internal void OnFreed() => _current.Freed++;

    /// <summary>A call was stuck while others were answered, so a part is down. Its calls must not use up the places of the rest.</summary>
    internal void OnOvertaken() => Value++;

    private record struct Tally(int Freed, int Peak, bool HasAnswer, bool IsLate);
}
