namespace Actors.Participant;

/// <summary>What the receipt of a step says. No later attempt of the step can change it.</summary>
internal enum StepOutcome
{
    /// <summary>An undo, this one or an earlier one, came first. The step may still have run in another host's database.</summary>
    Barred,

    /// <summary>Its refusal is stored, and its changes were rolled back.</summary>
    Refused,

    /// <summary>Its changes are committed.</summary>
    Executed,

    /// <summary>The changes of an undo are committed.</summary>
    Undone,
}

internal static class StepOutcomeExtensions
{
    /// <summary>
    /// Without a doubt, the saga's record counts: the receipt may have expired, or an operator may have done the step by hand.
    /// </summary>
    internal static bool NeedsUndo(this StepOutcome step, bool isInDoubt)
        => isInDoubt ? step == StepOutcome.Executed : step != StepOutcome.Undone;
}
