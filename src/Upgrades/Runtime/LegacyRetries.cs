using Actors.Sagas;
using Actors.Sagas.Targets;

namespace Actors.Upgrades;

/// <summary>
/// Up to 0.4.0, a retry could not name a step. After a doubt of 89 days, it confirmed that the call was not executed. That stays for
/// requests that declare no lifetime of their key.
/// </summary>
internal static class LegacyRetries
{
    internal static bool ConfirmsNotExecuted(SagaState saga)
    {
        if (saga.LastError is not { Code: SagaErrorCodes.DoubtExpired } error) return false;
        return error.Detail.StartsWith(StepFailures.ReceiptExpired, StringComparison.Ordinal);
    }
}
