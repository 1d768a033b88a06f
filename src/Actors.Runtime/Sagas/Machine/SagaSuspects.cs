namespace Actors.Sagas;

/// <summary>
/// Says which sagas may be the cause of crashes. A silo starts one suspect at a time, so that further crashes count against their cause.
/// </summary>
internal static class SagaSuspects
{
    /// <summary>A step is a suspect only for its last chance, because thousands can be in progress.</summary>
    public static bool IsSuspect(int takeOvers, SagaOptions options) => takeOvers >= options.TakeOversMax - 1;

    /// <summary>Returns the saga without a driver, so that the crashes of others do not count against it while it waits.</summary>
    public static SagaState SetAside(SagaState saga)
    {
        var detail = $"It has run in {saga.TakeOvers} processes that crashed. Each silo starts one such step at a time.";
        return saga with { Driver = null, LastError = saga.LastError ?? new SagaError(saga.Step, SagaErrorCodes.HeldBack, detail) };
    }
}
