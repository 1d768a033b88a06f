namespace Actors.Subscriptions;

/// <summary>
/// Knows the latest attempt of each pull that was repeated. A thawed silo gets the attempts in any order, and before their cancellations.
/// Events that an earlier one took afterwards would reach nobody until their timeout.
/// </summary>
internal sealed class PullAttempts(TimeProvider time)
{
    /// <summary>Longer than a caller repeats by default.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Guid, int> _latest = [];
    private readonly Queue<(Guid Pull, long At)> _byAge = [];

    internal void Note(TakeEvents take)
    {
        while (_byAge.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) > Kept) _latest.Remove(_byAge.Dequeue().Pull);
        if (take.Attempt <= LatestOf(take)) return;
        if (!_latest.ContainsKey(take.Pull)) _byAge.Enqueue((take.Pull, time.GetTimestamp()));
        _latest[take.Pull] = take.Attempt;
    }

    internal bool IsOvertaken(TakeEvents take) => take.Attempt < LatestOf(take);

    private int LatestOf(TakeEvents take) => _latest.GetValueOrDefault(take.Pull, 1);
}
