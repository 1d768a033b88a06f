using System.Globalization;
using Actors.Sagas;

namespace Actors.Upgrades;

/// <summary>
/// Stores <see cref="SagaState.Renewals"/> behind the hash of the plan, as "hash+1". Stored rows have no other place for it.
/// </summary>
internal static class LegacyPlanHashes
{
    internal static string Write(SagaState saga)
        => saga.Renewals == 0 || saga.IsFinal() ? saga.PlanHash : $"{saga.PlanHash}+{saga.Renewals}";

    internal static (string Hash, int Renewals) Read(string stored)
        => stored.Split('+') is [var hash, var renewals] ? (hash, int.Parse(renewals, CultureInfo.InvariantCulture)) : (stored, 0);
}
