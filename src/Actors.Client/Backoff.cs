namespace Actors;

/// <summary>Delays that grow by a factor with each attempt, up to a maximum.</summary>
internal readonly record struct Backoff(TimeSpan First, TimeSpan Max, double Factor = 2)
{
    /// <summary>Returns the delay after a number of attempts. A jitter from 0 to 1 takes up to half of it off.</summary>
    internal TimeSpan After(int attempts, double jitter = 0)
    {
        var grown = First.Ticks * Math.Pow(Factor, Math.Max(attempts - 1, 0));
        return TimeSpan.FromTicks((long)(Math.Min(grown, Max.Ticks) * (1 - (jitter / 2))));
    }
}
