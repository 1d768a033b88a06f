using Actors.Entities;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Upgrades;

/// <summary>What the receipts of a saga's steps still tell. 0.1.0 kept them only as long as those of any other request.</summary>
/// <param name="SurelyKept">How long after a saga's start none of its receipts has expired.</param>
internal readonly record struct LegacyStepReceipts(TimeSpan SurelyKept)
{
    private static readonly TimeSpan DefaultRetention = TimeSpan.FromHours(24);

    internal static LegacyStepReceipts From(IServiceProvider services)
    {
        // The setting may have been raised since. The margin covers the time until a call arrives.
        var retention = services.GetRequiredService<IOptions<EntityOptions>>().Value.RequestRetention;
        var shortest = retention < DefaultRetention ? retention : DefaultRetention;
        return new LegacyStepReceipts(shortest - TimeSpan.FromMinutes(10));
    }

    /// <summary>Whether an undo must name the receipt of its step, because only that tells if the step changed something.</summary>
    internal bool DecidesUndo(StepCall call, SagaCommand command)
    {
        var saga = call.State;
        if (!call.Attempt.Undo) return false;
        if (saga.Start > 0 || MayHaveExpired(saga, call.Now)) return false;

        // What an operator has done by hand has no receipt either.
        var isMarkedDone = saga.History.Any(entry => entry.Op == "mark-done" && entry.Step == call.Step.Name);
        return !isMarkedDone && EntitySteps.SharesTarget(call, command);
    }

    /// <summary>Whether the attempt depends on a receipt that may be gone.</summary>
    internal bool IsUnprotected(SagaState saga, SagaPlanStep step, SagaAttempt attempt, DateTimeOffset now)
    {
        if (!MayHaveExpired(saga, now)) return false;
        return attempt.InDoubt || (attempt.Undo && SagaRequests.OfStep(saga, step) is RequestState.InDoubt);
    }

    private bool MayHaveExpired(SagaState saga, DateTimeOffset now) => saga.Start <= 0 && now - saga.StartedAt >= SurelyKept;
}
