namespace Actors.Tests.Model.Claims;

/// <summary>Histories of one job on three silos. They run the product's pure machines without a host, so a seed fixes all.</summary>
internal sealed class ClaimModel()
    : HistoryModel(WorldName, Draw([.. StepAttribute.StepsOf(typeof(ClaimSteps))], lackingMax: 3, ClaimWorld.SiloCount))
{
    internal const string WorldName = "claims";

    internal override Task<List<Violation>> RunAsync(IEnumerable<Step> history)
    {
        Step[] all = [.. history];
        var kind = all.FirstOrDefault()?.Choice ?? 0;
        var world = new ClaimWorld(hasKey: kind % 2 == 0, hasHold: kind % 3 == 0);
        var steps = new ClaimSteps(world);
        try
        {
            steps.Enqueue(0, kind / 6);
            foreach (var (method, subject, choice) in all)
            {
                method.Invoke(steps, [subject, choice]);
                world.Judge.CheckRow(world.Row);
            }

            steps.Settle();
            world.Judge.CheckEnd(world.Row);
        }
        catch (Exception exception)
        {
            world.Judge.Require(false, "No decision about a job throws", $"{exception}");
        }

        return Task.FromResult(world.Judge.Violations);
    }
}
