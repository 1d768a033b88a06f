using Actors.Entities.Counters;
using Actors.Schedules;
using Actors.Tests.Model.Builds;

namespace Actors.Tests.Model.Features;

/// <summary>Daily schedules that send a command, some by a cron expression with an end. Each build declares its own form of it.</summary>
internal sealed class Schedules : Feature
{
    private const string Claim = "Each run of a schedule happens once";
    private const string Registered = "of-first-build";

    private readonly List<Daily> _schedules = [];
    private readonly Dictionary<string, string?> _editors = [];

    internal override void AddTo(ActorsBuilder actors)
    {
        if (World.Build is not FirstBuild) return;
        var count = ScheduleTarget.Send("decades", new Counter.Add(1));
        actors.AddSchedule(Registered, new Schedule(count) { Interval = TimeSpan.FromDays(3650) });
    }

    [Step(2)]
    internal async Task Create(ModelAccount account, int choice)
    {
        var daily = new Daily(World.NewName("schedule"), account, Reminds: choice % 2 == 0, account.Purges, World.Now)
        {
            EndsAt = choice % 3 == 0 ? World.Now.AddDays(2) : null,
        };
        await PutAsync(daily, choice);
        _schedules.Add(daily);
    }

    [Step]
    internal Task DeclareAgain(ModelAccount account, int choice)
        => _schedules.Count == 0 ? Task.CompletedTask : PutAsync(_schedules[choice % _schedules.Count], choice);

    [Step(2)]
    internal async Task RunNow(ModelAccount account, int choice)
    {
        if (_schedules.Count == 0) return;
        try
        {
            await Client.Schedules.ActAsync(_schedules[choice % _schedules.Count].Name, new ActOnSchedule(ScheduleVerb.Run));
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.ScheduleBusy)
        {
            // An earlier run is being retried.
        }
    }

    internal override async Task<bool> RepairAsync()
    {
        var page = await Client.Schedules.ListAsync(new ListSchedules());
        return page.Items.SelectMany(schedule => schedule.Runs).Any(run => run.Status == ScheduleRunStatus.Pending);
    }

    internal override async Task CheckAsync()
    {
        if (await Client.Schedules.DescribeAsync(Registered) is { } registered)
        {
            var isReported = registered.IsOrphaned == World.Build is not FirstBuild;
            World.Require(isReported, "A schedule is orphaned exactly if the build lacks it", $"{World.Build}: {registered.IsOrphaned}");
        }

        foreach (var daily in _schedules)
        {
            var (name, account, _, purges, createdAt) = daily;
            var found = (await Client.Schedules.DescribeAsync(name))!;
            var hasLastContext = found.Context?.GetValueOrDefault("editor") == _editors[name];
            World.Require(hasLastContext && !found.IsOrphaned, "A schedule is as its last put has left it", $"{name}: {found.Context}");

            var runs = found.Runs;
            var done = runs.Count(run => run.Status == ScheduleRunStatus.Done);
            var givenUp = runs.Count(run => run.Status == ScheduleRunStatus.Failed && run.Code == "outcome-unknown");
            var isDue = World.Now - createdAt > TimeSpan.FromHours(25);
            var isExplained = done + givenUp == runs.Length && (runs.Length > 0 || !isDue);
            World.Require(isExplained, "A schedule runs, or gives up after a day", $"{name}: {string.Join(' ', runs)}");

            var late = runs.Where(run => run.DueAt > daily.EndsAt && !run.Id.Contains("-now-", StringComparison.Ordinal));
            World.Require(!late.Any(), "No occurrence is after the schedule's end", $"{name}: {string.Join(' ', runs)}");

            // A purge removes the effects of earlier runs, and a schedule shows only its last 20.
            var count = (await World.TokensAsync(account)).Count(token => token == name);
            var least = account.Purges == purges ? done : 0;
            var holds = count >= least && (count <= runs.Length || runs.Length == 20);
            World.Require(holds, Claim, $"{name} has had {count} effects: {string.Join(' ', runs)}");
        }
    }

    private async Task PutAsync(Daily daily, int choice)
    {
        _editors[daily.Name] = choice % 5 < 2 ? $"editor-{choice % 5}" : null;
        using var editor = ActorsContext.Set("editor", _editors[daily.Name]);
        var schedule = new Schedule(World.Build.TargetOf(daily.Account.Id, daily.Name, daily.Reminds));
        var timed = daily.EndsAt is null
            ? schedule with { Interval = TimeSpan.FromDays(1) }
            : schedule with { Cron = "cron(0 1 * * ? *)", TimeZone = "Europe/Dublin", EndsAt = daily.EndsAt };
        await Client.Schedules.PutAsync(daily.Name, timed);
    }

    private sealed record Daily(string Name, ModelAccount Account, bool Reminds, int Purges, DateTimeOffset CreatedAt)
    {
        internal DateTimeOffset? EndsAt { get; init; }
    }
}
