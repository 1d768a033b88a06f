using System.Globalization;
using Actors.Sagas;

namespace Actors.Upgrades;

/// <summary>
/// Stores <see cref="SagaState.Renewals"/> behind the hash of the plan, as "hash+1". 0.2.0 would drop a member of its own, and repeat the
/// call under its old request id. It keeps the hash, finds no such plan, and lets the saga wait for another build.
/// </summary>
internal static class LegacyPlanHashes
{
    internal static string Write(SagaState saga)
        => saga.Renewals == 0 || saga.IsFinal() ? saga.PlanHash : $"{saga.PlanHash}+{saga.Renewals}";

    internal static (string Hash, int Renewals) Read(string stored)
        => stored.Split('+') is [var hash, var renewals] ? (hash, int.Parse(renewals, CultureInfo.InvariantCulture)) : (stored, 0);
}
