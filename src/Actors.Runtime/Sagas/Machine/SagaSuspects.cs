namespace Actors.Sagas;

/// <summary>
/// Says which sagas may be the cause of crashes. A silo starts one suspect at a time, so that further crashes count against their cause.
/// </summary>
internal static class SagaSuspects
{
    /// <summary>One crash is ordinary, and must not make long jobs wait for each other.</summary>
    private const int JobTakeOvers = 2;

    private static readonly TimeSpan FirstTimeAlone = TimeSpan.FromMinutes(1);

    /// <summary>
    /// A step is a suspect only for its last chance, because thousands can be in progress. A job is one sooner, because each crash repeats
    /// its work.
    /// </summary>
    public static bool IsSuspect(SagaState saga, int takeOvers, SagaOptions options)
    {
        if (takeOvers >= options.TakeOversMax - 1) return true;
        return saga.Rules.IsSuspectedEarly && takeOvers >= JobTakeOvers;
    }

    /// <summary>
    /// Returns how long no other suspect begins after this one. A job of hours must not hold the others back after two unrelated crashes.
    /// Nor must the cause restart it again and again.
    /// </summary>
    public static TimeSpan TimeAlone(int takeOvers, SagaOptions options)
    {
        var isLastChance = takeOvers >= options.TakeOversMax - 1;
        return isLastChance || takeOvers > JobTakeOvers ? Timeout.InfiniteTimeSpan : FirstTimeAlone;
    }

    /// <summary>Returns the saga without a driver, so that the crashes of others do not count against it while it waits.</summary>
    public static SagaState SetAside(SagaState saga)
    {
        var detail = $"It has run in {saga.TakeOvers} processes that crashed. Each silo starts one such job or step at a time.";
        return saga with { Driver = null, LastError = saga.LastError ?? new SagaError(saga.Step, SagaErrorCodes.HeldBack, detail) };
    }
}
