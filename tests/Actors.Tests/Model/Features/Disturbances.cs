using Actors.Tests.Model.Builds;

namespace Actors.Tests.Model.Features;

/// <summary>What happens between the requests.</summary>
internal sealed class Disturbances : Feature
{
    /// <summary>Events and ended sagas are kept for at least this long, so the model sees them before they are deleted.</summary>
    private static readonly TimeSpan UncheckedMax = TimeSpan.FromDays(4);

    [Step]
    internal Task Restart(ModelAccount account, int choice) => World.Host.RestartAsync(crash: choice % 4 > 0);

    [Step(3)]
    internal Task Deploy(ModelAccount account, int choice)
    {
        if (World.Build == Build.Second) return Task.CompletedTask;
        World.Build = Build.Second;
        return World.Host.RestartAsync(crash: choice % 2 == 0);
    }

    [Step(5)]
    internal Task LoseCommit(ModelAccount account, int choice)
    {
        var key = (choice % 5) switch
        {
            0 => World.Mirror.Id,
            1 => Build.Copies,
            _ => account.Id,
        };
        if (choice % 4 == 0) World.Host.LoseChange(key);
        else World.Host.LoseReply(key);
        return Task.CompletedTask;
    }

    [Step(2)]
    internal Task BreakHandler(ModelAccount account, int choice)
    {
        Bugs.Add((choice % 3) switch
        {
            0 => World.Mirror.Id,
            1 => World.Subscriber,
            _ => account.Id,
        });
        return Task.CompletedTask;
    }

    [Step]
    internal Task FixHandlers(ModelAccount account, int choice)
    {
        World.FixBugs();
        return Task.CompletedTask;
    }

    [Step(3)]
    internal Task Settle(ModelAccount account, int choice) => World.SettleAsync();

    [Step(3)]
    internal async Task PassTime(ModelAccount account, int choice)
    {
        int[] hours = [1, 2, 8, 25, 49, 24 * 9, 24 * 33];
        var time = TimeSpan.FromHours(hours[choice % hours.Length]);
        if (World.Now + time - World.CheckedAt > UncheckedMax) await World.CheckAsync();
        await World.AdvanceAsync(time);
    }
}
