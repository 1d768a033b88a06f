using Actors.Records;
using Actors.Sagas;

namespace Actors.Tests.Sagas;

/// <summary>Plans and rows that are written by hand, for tests of single rules.</summary>
internal static class SagaRows
{
    internal const int Hold = 0;
    internal const int Pay = 1;
    internal const int Mail = 2;

    private static readonly SagaRetry Twice = new() { Attempts = 2 };

    private static readonly SagaPlan Declared = SagaPlan.Create(
        new SagaAttribute("order"),
        deadline: null,
        [
            Step("hold", SagaStepClass.Compensatable) with { Undo = SagaCommand.HttpKind },
            Step("pay", SagaStepClass.Pivot),
            Step("mail", SagaStepClass.Retriable),
        ]);

    /// <summary>A step that can be undone, the pivot, and a step after it.</summary>
    internal static SagaPlan Plan { get; } = DefaultRetries.Complete(Declared, shortensOutages: false);

    /// <summary>A saga that calls a step, and has done those before it.</summary>
    internal static SagaState Calling(int step) => new()
    {
        Definition = Plan.Definition,
        DefinitionVersion = Plan.Version,
        PlanHash = Plan.Hash,
        Start = 1,
        Input = new JsonText("{}"),
        InputHash = "",
        Status = SagaStatus.Running,
        Direction = SagaDirection.Forward,
        Cursor = step,
        Step = Plan.Steps[step].Name,
        Results = [.. Plan.Steps[..step].Select(done => new SagaResult(done.Name, new JsonText("1")))],
        Driver = "silo",
        CallSince = default,
        StartedAt = default,
        UpdatedAt = default,
    };

    /// <summary>The saga as it is when it has turned back to undo its first step.</summary>
    internal static SagaState Undoing(this SagaState saga)
        => saga with { Status = SagaStatus.Compensating, Direction = SagaDirection.Backward, Undo = ["hold"], Step = "hold" };

    internal static SagaPlan With(this SagaPlan plan, int step, Func<SagaPlanStep, SagaPlanStep> change)
        => plan with { Steps = plan.Steps.SetItem(step, change(plan.Steps[step])) };

    private static SagaPlanStep Step(string name, SagaStepClass stepClass)
        => SagaPlanStep.Create(name, stepClass) with { Do = SagaCommand.HttpKind, Retry = Twice, UndoRetry = Twice };
}
