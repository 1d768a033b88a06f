using Actors.Attempts;

namespace Actors.Sagas;

/// <summary>Holds the silo's seat while an activation drives a suspect. It runs on the scheduler of the saga's grain.</summary>
/// <param name="committer">The saga.</param>
/// <param name="seat">The seat; null for a saga that is simulated.</param>
internal sealed class SuspectTurn(SagaCommitter committer, SuspectSeat? seat) : IDisposable
{
    private IDisposable? _taken;

    internal bool HasSeat => _taken is not null;

    /// <summary>Returns whether a take-over may give the saga a driver: it is no suspect, or has got the seat.</summary>
    /// <param name="saga">The saga before the take-over.</param>
    /// <param name="driverEnded">Whether the take-over counts another crash.</param>
    internal async ValueTask<bool> TryEnterAsync(SagaState saga, bool driverEnded)
    {
        var takeOvers = driverEnded ? saga.TakeOvers + 1 : saga.TakeOvers;
        if (seat is null || HasSeat || !SagaSuspects.IsSuspect(takeOvers, committer.Options)) return true;

        // Its step will not run again.
        if (saga.IsLate(committer.Now) || takeOvers >= committer.Options.TakeOversMax) return true;

        _taken = await seat.TryTakeAsync(Timeout.InfiniteTimeSpan);
        return HasSeat;
    }

    /// <summary>Frees the seat if the saga has got past the step at which it was suspected.</summary>
    internal void LeaveIfCleared()
    {
        if (HasSeat && committer.Saga is { } saga && !SagaSuspects.IsSuspect(saga.TakeOvers, committer.Options)) Leave();
    }

    internal void Leave()
    {
        _taken?.Dispose();
        _taken = null;
    }

    public void Dispose() => Leave();
}
