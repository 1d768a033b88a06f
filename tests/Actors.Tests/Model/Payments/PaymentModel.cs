namespace Actors.Tests.Model.Payments;

/// <summary>Histories of sagas that move money. They have their own world, because the other features do not model restores.</summary>
internal sealed class PaymentModel()
    : HistoryModel(WorldName, Draw([.. StepAttribute.StepsOf(typeof(PaymentSteps))], lackingMax: 4, subjects: 60))
{
    internal const string WorldName = "payments";

    internal override async Task<List<Violation>> RunAsync(IEnumerable<Step> history)
    {
        await using var world = await PaymentWorld.StartAsync();
        var (steps, judge) = (new PaymentSteps(world), new PaymentJudge(world));
        try
        {
            foreach (var (method, subject, choice) in history)
            {
                await (Task)method.Invoke(steps, [subject, choice])!;
                await judge.CheckAsync(await world.RestAsync());
            }

            // Longer than any of the sagas sleeps.
            await world.PassAsync(TimeSpan.FromDays(10));
            await judge.CheckEndAsync(await world.RestAsync());
        }
        catch (Exception exception)
        {
            judge.Require(false, $"No step of a payment ends with a {exception.GetType().Name}", $"{exception}");
        }

        foreach (var breach in world.Breaches) judge.Require(false, "No invariant of a payment is broken", $"{breach}");
        return judge.Violations;
    }
}
