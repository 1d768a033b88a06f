using Actors.Sagas;

namespace Actors.Tests.Sagas;

[Collection(LongestFirst.BesideLast)]
public sealed class LoopMachineProperties
{
    [Fact]
    public void Exactly_the_items_that_were_or_may_have_been_done_are_undone()
    {
        var seen = new HashSet<(SagaStatus, bool Disturbed)>();
        for (var seed = 0; seed < 1000; seed++)
        {
            var run = new LoopSimulation(seed);
            try
            {
                var saga = run.Run();
                seen.Add((saga.Status, run.WasDisturbed));
                if (saga.Status == SagaStatus.Completed) CheckCompleted(run, saga);
                else CheckCompensated(run);
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"Seed {seed}: {exception.Message}", exception);
            }
        }

        Assert.Equal(4, seen.Count);
    }

    private static void CheckCompleted(LoopSimulation run, SagaState saga)
    {
        Assert.Empty(run.UndoSent);
        foreach (var (step, loop) in saga.Loops ?? [])
        {
            Assert.Subset(run.Executed, Enumerable.Range(0, run.Count).Select(item => $"{step}[{item}]").ToHashSet());
            var results = ActorsJson.Read<int?[]>(saga.ResultOf(step)!);
            Assert.Equal(run.Count, results.Length);
            Assert.All(results, (result, item) => Assert.Equal(item, result ?? item));
            Assert.Empty(loop.Items);
        }
    }

    private static void CheckCompensated(LoopSimulation run)
    {
        Assert.Subset(run.Undone, run.Executed);

        // A refusal of the pivot also decides its earlier attempts.
        Assert.Subset(run.Undone, run.MayHaveRun.Where(call => call != "pay").ToHashSet());
        if (!run.WasDisturbed) Assert.Subset(run.MayHaveRun, run.UndoSent.ToHashSet());

        // A disturbance can put at most one batch in doubt that was never sent.
        var batches = run.UndoSent.Where(call => call.StartsWith("pin", StringComparison.Ordinal)).Select(BatchOf).ToList();
        var reached = run.Sent.Union(run.Executed).Where(call => call.StartsWith("pin", StringComparison.Ordinal)).Select(BatchOf);
        Assert.All(batches, batch => Assert.InRange(batch, 0, reached.Append(-1).Max() + 1));
        Assert.Equal(batches.OrderDescending(), batches);
        if (run.UndoSent.Contains("hall")) Assert.Equal("hall", run.UndoSent[^1]);

        int BatchOf(string call) => (call[4] - '0') / run.BatchSize;
    }
}
