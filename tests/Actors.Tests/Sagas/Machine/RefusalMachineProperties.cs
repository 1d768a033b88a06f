using Actors.Sagas;

namespace Actors.Tests.Sagas;

public sealed class RefusalMachineProperties
{
    [Fact]
    public async Task A_saga_goes_on_without_a_step_only_if_the_step_never_takes_effect()
    {
        HashSet<string> ends = [];
        for (var seed = 0; seed < 300; seed++)
        {
            var run = new RefusalSimulation(seed);
            var saga = await run.RunAsync();
            var isCharged = saga.ResultOf("charge") is not null;
            var refusals = saga.RefusalsOf("charge");

            Assert.Equal((seed, isCharged ? 1 : 0), (seed, run.Charges));
            Assert.Equal((seed, run.SentBeforeSignal ?? run.Sent.Count), (seed, run.Sent.Count));
            if (refusals.Code is not null) Assert.Equal((seed, 3, 3), (seed, refusals.Count, run.Sent.Count));
            if (saga.Status == SagaStatus.Completed) ends.Add($"{isCharged} {refusals.Code} {saga.ResultOf("paid")}");
        }

        Assert.Equal(["False  {}", "False declined ", "True  ", "True  {}"], ends.Order(StringComparer.Ordinal));
    }
}
