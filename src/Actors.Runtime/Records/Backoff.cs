namespace Actors.Records;

/// <summary>The delays between the attempts of work that the record's due time starts.</summary>
internal static class Backoff
{
    private const int DoublingsMax = 20;

    /// <summary>Returns one second after the first attempt, and twice as long after each further one.</summary>
    internal static TimeSpan After(int attempts, TimeSpan max)
    {
        var delay = TimeSpan.FromSeconds(1 << Math.Min(attempts - 1, DoublingsMax));
        return delay < max ? delay : max;
    }
}
