using Actors.Sagas;
using Orleans.Placement;

namespace Actors.Tests.Silos;

/// <summary>Its pivot is refused by a grain on any silo. A refusal that does not arrive as one leaves the saga stuck.</summary>
[Saga("admission")]
internal sealed class Admission : SagaDefinition<Admission.Guest>
{
    internal const string Code = "sold-out";

    protected override void Build(SagaBuilder<Guest> saga) => saga.Pivot("enter", step => step
        .DoGrain<IGateGrain>(x => x.Id, (gate, x, _) => gate.EnterAsync(x.Invocation))
        .Timeout(TimeSpan.FromMinutes(1))
        .Retry(new SagaRetry { Attempts = 1 }));

    internal sealed record Guest;
}

[Alias("tests.gate-grain")]
internal interface IGateGrain : IGrainWithStringKey
{
    [Alias("Enter")]
    Task EnterAsync(StepInvocation invocation);
}

[RandomPlacement]
internal sealed class GateGrain : Grain, IGateGrain
{
    public Task EnterAsync(StepInvocation invocation)
        => throw new StepRefusedException(Admission.Code, $"The refusal is final: {invocation.IsRefusalFinal}.");
}
