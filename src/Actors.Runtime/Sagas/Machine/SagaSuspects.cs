namespace Actors.Sagas;

/// <summary>
/// Says which sagas may be the cause of crashes. A silo runs one suspect at a time, so each further crash counts against only one of them.
/// </summary>
internal static class SagaSuspects
{
    /// <summary>One crash is ordinary, and must not make long jobs wait for each other.</summary>
    private const int JobTakeOvers = 2;

    /// <summary>With that many, the time is longer than any timeout.</summary>
    private const int DoublingsMax = 14;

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
    /// </summary>
    public static TimeSpan TimeAlone(int takeOvers, SagaOptions options)
    {
        if (takeOvers >= options.TakeOversMax - 1) return Timeout.InfiniteTimeSpan;
        var doublings = Math.Min(takeOvers - JobTakeOvers, DoublingsMax);
        return FirstTimeAlone * (1 << doublings);
    }

    /// <summary>Returns the saga without a driver, so that the crashes of others do not count against it while it waits.</summary>
    public static SagaState SetAside(SagaState saga)
    {
        var detail = $"It has run in {saga.TakeOvers} processes that crashed. Each silo runs one such job or step at a time.";
        return saga with { Driver = null, LastError = saga.LastError ?? new SagaError(saga.Step, SagaErrorCodes.HeldBack, detail) };
    }
}
