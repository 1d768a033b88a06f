using System.Text.Json;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Stands for a class that no silo has, so that its job can be stored. It takes the input as it is, and runs nothing.</summary>
internal sealed class MissingJobBlueprint(string name) : SagaBlueprint(PlanOf(name))
{
    public override SagaCommand Command(int step, bool undo, SagaContext context) => throw NoClass();

    private protected override string Normalize(string id, string json) => json;

    private protected override string NormalizeSignal(string signal, string json) => throw NoClass();

    private protected override string Explain(string what, string json, JsonException exception) => exception.Message;

    private protected override string Key(int step, bool undo, SagaContext context) => "";

    private static SagaPlan PlanOf(string name)
    {
        var run = SagaPlanStep.Create(JobPlan.RunStep, SagaStepClass.Compensatable) with { Do = SagaCommand.MethodKind };
        return JobPlan.Of(SagaPlan.Create(new SagaAttribute(name), deadline: null, [run]));
    }

    private InvalidOperationException NoClass() => new($"This build has no class for the job '{Plan.Definition}'.");
}
