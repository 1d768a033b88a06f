using Actors.Entities;
using Actors.Jobs;
using Actors.Schedules;
using Actors.Tests.Tenancy;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Model.Features;

/// <summary>Tenants that choose the same ids, keys and request ids. Each step lets all of them try, in a random order.</summary>
internal sealed class CollidingTenants : Feature
{
    private const string Claim = "No tenant sees or changes another's record";

    private static readonly string[] Names = ["acme", "bolt", "core"];

    private readonly Market _market = new();
    private readonly List<(CommandDoor Door, string Purse, string Token)> _drops = [];
    private readonly Dictionary<(string Tenant, string Key), (string Token, DateTimeOffset DueAt)> _lastChores = [];
    private readonly Dictionary<string, string> _owners = [];
    private readonly HashSet<string> _pinned = [];

    // Sagas and jobs are deleted after their retention, so each check begins new ids.
    private int _round;

    private MarketCalls Calls => new(_market, World.Host);

    internal override void AddTo(ActorsBuilder actors) => _market.AddTo(actors);

    [Step(3)]
    internal Task Command(ModelAccount account, int choice) => AsEachAsync(choice, async (tenant, own) =>
    {
        var (door, purse, token) = (Pick<CommandDoor>(own), IdOf("purse", account), World.NewName(tenant));
        if (own % 5 == 0) World.Host.LoseReply(purse);
        _drops.Add((door, purse, token));
        await Calls.DropAsync(door, purse, token);
    });

    [Step(2)]
    internal Task Read(ModelAccount account, int choice) => AsEachAsync(choice, async (tenant, own) =>
    {
        var (door, purse) = (Pick<ReadDoor>(own), IdOf("purse", account));
        string[] seen = [];
        await MarketCalls.IsRefusedAsync(async () => seen = await Calls.ReadAsync(door, purse));
        World.Require(seen.All(token => TenantOf(token) == tenant), Claim, $"{tenant} has read {string.Join(' ', seen)} by {door}");

        var listed = await Client.Entities.ListAllAsync(new ListEntities { Type = "market-purse" }).ToListAsync();
        var others = Names.Where(name => name != tenant && listed.Exists(entity => entity.State.Contains(name)));
        World.Require(!others.Any(), Claim, $"The list of {tenant} has purses of {string.Join(' ', others)}");
    });

    [Step(2)]
    internal Task Claims(ModelAccount account, int choice) => AsEachAsync(choice, async (tenant, own) =>
    {
        var (kind, create, use) = RecordOf(account, choice / 3, own);
        var owner = _owners.GetValueOrDefault(kind, tenant);
        _owners[kind] = owner;
        if (own % 5 == 0) World.Host.LoseReply(IdOf("work", account));
        foreach (var call in new[] { create, use })
        {
            var isRefused = await MarketCalls.IsRefusedAsync(call);
            World.Require(isRefused == (owner != tenant), Claim, $"{kind} belongs to {owner}, and the refusal of {tenant} is {isRefused}");
        }
    });

    [Step(2)]
    internal Task Assign(ModelAccount account, int choice) => AsEachAsync(choice, async (tenant, own) =>
    {
        // A direct call would overtake a message, so each key has one door.
        var door = Pick<KeyDoor>(choice / 3);
        var (key, token, delay) = (IdOf($"{door}", account), World.NewName(tenant), TimeSpan.FromHours(own % 2 * 5));
        await Calls.AssignAsync(door, key, token, delay);
        _lastChores[(tenant, key)] = (token, World.Now + delay);
    });

    [Step]
    internal Task Repeat(ModelAccount account, int choice) => AsEachAsync(choice, async (tenant, own) =>
    {
        var (board, requestId) = (IdOf("board", account), $"invoice-{own % 2}");
        if (own % 3 == 0) World.Host.LoseReply(board);
        var options = new ExecuteOptions { RequestId = $"{requestId}-{World.Now:yyyyMMddHH}" };
        var pinned = await Client.Entities.Get<Noticeboard>(board).ExecuteVersionedAsync(new Pin("same"), options);
        _pinned.Add($"{board}/{tenant}/{options.RequestId}");

        var count = (await Client.Entities.Get<Noticeboard>(board).DescribeAsync())!.State.Count;
        var expected = _pinned.Count(one => one.StartsWith($"{board}/"));
        World.Require(count == expected, "A request id is the tenant's own", $"{board} has {count} of {expected} pins after {pinned}");
    });

    internal override async Task<bool> RepairAsync()
    {
        var isUnderWay = await Calls.HasMessagesAsync();
        foreach (var (door, _, token) in _drops) isUnderWay |= await Calls.IsUnderWayAsync(door, token);
        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var drops in _drops.GroupBy(drop => drop.Purse))
        {
            var tokens = await Calls.ReadAsync(ReadDoor.Client, drops.Key);
            var detail = $"{drops.Key} has {string.Join(' ', tokens)}. Refused: {string.Join(' ', _market.Refused.Keys)}";
            var owner = TenantOf(tokens.FirstOrDefault() ?? "nobody");
            World.Require(tokens.All(token => TenantOf(token) == owner), Claim, detail);
            foreach (var (door, _, token) in drops)
            {
                var isOwn = TenantOf(token) == owner;
                var holds = tokens.Count(one => one == token) == (isOwn ? 1 : 0) && _market.Refused.ContainsKey(token) != isOwn;
                World.Require(holds, "A tenant's command takes effect once, or is refused visibly", $"{token} by {door}: {detail}");
            }
        }

        var runs = _market.Chores.Where(run => run.Token != "same").ToList();
        World.Require(runs.TrueForAll(run => run.Tenant == TenantOf(run.Token)), Claim, string.Join(' ', runs));
        foreach (var ((tenant, key), (token, _)) in _lastChores.Where(last => last.Value.DueAt < World.Now.AddHours(-1)))
        {
            World.Require(runs.Contains(new(tenant, key, token)), "Each tenant's last job of a key runs", $"{token} under {key}");
        }

        _drops.Clear();
        _round++;
    }

    internal override void CleanUp() => _market.CleanUp();

    private static string TenantOf(string token) => token[..4];

    private static T Pick<T>(int choice)
        where T : struct, Enum
        => Enum.GetValues<T>()[choice % Enum.GetValues<T>().Length];

    private static async Task AsEachAsync(int choice, Func<string, int, Task> step)
    {
        for (var turn = 0; turn < Names.Length; turn++)
        {
            var tenant = Names[(choice + turn) % Names.Length];
            using (ActorsContext.SetTenant(tenant)) await step(tenant, choice + (turn * 13));
        }
    }

    private string IdOf(string kind, ModelAccount account) => $"{kind}-{_round}-{Array.IndexOf(World.Customers, account)}";

    /// <summary>Returns a saga, job or schedule, with a call that creates or repeats it, and another call that uses it.</summary>
    private (string Name, Func<Task> Create, Func<Task> Use) RecordOf(ModelAccount account, int kind, int use)
    {
        var id = IdOf("work", account);
        var (saga, job, chore) = (Client.Sagas.Get<Appeal>(id), Client.Jobs.Get<Chore>(id), new Chore("same"));
        var schedule = new Schedule(ScheduleTarget.Enqueue(chore)) { Interval = TimeSpan.FromDays(3650) };
        var verdict = new Verdict("yes");
        Func<Task>[] ofSaga = [() => saga.DescribeAsync(), () => saga.HistoryAsync(), () => saga.SignalAsync("decided", verdict)];
        Func<Task>[] ofJob = [() => job.DescribeAsync(), () => Calls.SendAsync(HttpMethod.Get, $"jobs/market-chore/{id}")];
        Func<Task>[] ofSchedule = [() => Client.Schedules.DescribeAsync(id), () => Client.Schedules.ActAsync(id, new(ScheduleVerb.Pause))];
        return (kind % 3) switch
        {
            0 => ($"saga/{id}", () => Client.Sagas.StartAsync(id, new AppealInput("same")), ofSaga[use % ofSaga.Length]),
            1 => ($"job/{id}", () => Client.Jobs.EnqueueAsync(chore, new JobOptions { Id = id }), ofJob[use % ofJob.Length]),
            _ => ($"schedule/{id}", () => Client.Schedules.PutAsync(id, schedule), ofSchedule[use % ofSchedule.Length]),
        };
    }
}
