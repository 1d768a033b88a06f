namespace Actors.Tests.Model.Features;

/// <summary>Timers, which another build can fire than has set them.</summary>
internal sealed class Timers : Feature
{
    private readonly List<(Effect Effect, DateTimeOffset Earliest, DateTimeOffset Latest)> _timers = [];

    [Step(3)]
    internal async Task Plan(ModelAccount account, int choice)
    {
        var token = World.NewName("timer");
        var hours = 1 + (choice % 40);
        var before = World.Now;
        await World.CallerOf(choice).PlanAsync(Client, account.Id, token, hours);

        // A purge removes its effect, or else the timer.
        var effect = account.Ask(token, "A timer fires once, when it is due");
        effect.Acknowledge();
        _timers.Add((effect, before.AddHours(hours), World.Now.AddHours(hours)));
    }

    internal override async Task<bool> RepairAsync()
    {
        var accounts = await Task.WhenAll(World.Customers.Select(account => Client.Entities.DescribeAsync("account", account.Id)));
        return accounts.SelectMany(account => account?.Timers ?? []).Any(timer => timer.DueAt <= World.Now);
    }

    internal override async Task CheckAsync()
    {
        foreach (var account in World.Customers)
        {
            var found = await Client.Entities.DescribeAsync("account", account.Id);
            var late = found?.Timers.Where(timer => timer.DueAt < World.Now - TimeSpan.FromMinutes(2)).ToList() ?? [];
            World.Require(late.Count == 0, "No timer stays due", $"At {World.Now}: {string.Join(' ', late)}");
        }

        var margin = TimeSpan.FromMinutes(2);
        foreach (var (effect, earliest, latest) in _timers)
        {
            effect.Expect(World.Now > latest + margin ? 1 : 0, World.Now > earliest - margin ? 1 : 0);
        }
    }
}
