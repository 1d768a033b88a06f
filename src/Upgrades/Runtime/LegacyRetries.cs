using Actors.Sagas;
using Actors.Sagas.Targets;

namespace Actors.Upgrades;

/// <summary>Up to 0.4.0, a retry could not name a step. After a doubt of 89 days, it confirmed that the call was not executed.</summary>
internal static class LegacyRetries
{
    internal static bool ConfirmsNotExecuted(SagaState saga, DateTimeOffset now)
        => saga.LastError?.Code == SagaErrorCodes.DoubtExpired && now - saga.CallSince > StepCall.DoubtMax;
}
