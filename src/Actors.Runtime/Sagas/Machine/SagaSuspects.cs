namespace Actors.Sagas;

/// <summary>
/// Says which sagas may be the cause of crashes. A silo runs one suspect at a time, so each further crash counts against only one of them.
/// </summary>
internal static class SagaSuspects
{
    /// <summary>One crash is ordinary, and must not make long jobs wait for each other.</summary>
    private const int JobTakeOvers = 2;

    /// <summary>
    /// A step is a suspect only for its last chance, because thousands can be in progress. A job is one sooner, because each crash repeats
    /// its work.
    /// </summary>
    public static bool IsSuspect(SagaState saga, int takeOvers, SagaOptions options)
    {
        if (takeOvers >= options.TakeOversMax - 1) return true;
        return saga.Rules.IsSuspectedEarly && takeOvers >= JobTakeOvers;
    }

    /// <summary>Returns the saga without a driver, so that the crashes of others do not count against it while it waits.</summary>
    public static SagaState SetAside(SagaState saga)
    {
        var detail = $"It has run in {saga.TakeOvers} processes that crashed. Each silo runs one such job or step at a time.";
        return saga with { Driver = null, LastError = saga.LastError ?? new SagaError(saga.Step, SagaErrorCodes.HeldBack, detail) };
    }
}
