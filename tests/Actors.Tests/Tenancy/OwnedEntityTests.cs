using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Tests.Support;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

public sealed class OwnedEntityTests : MarketTest
{
    [Fact]
    public async Task Every_door_serves_the_owner_and_refuses_another_tenant()
    {
        await DropAsync("acme", "1", "first");
        var doors = Enum.GetValues<CommandDoor>();
        foreach (var door in doors)
        {
            foreach (var tenant in new[] { "bolt", "acme" }) await As(tenant, () => Calls.DropAsync(door, "1", $"{tenant}-{door}"));
        }

        await Host.SettleAsync(cancellationToken: Cancel);
        foreach (var door in doors) await Eventually.HoldsAsync(async () => !await Calls.IsUnderWayAsync(door, $"bolt-{door}"));

        Assert.Equal(doors.Select(door => $"acme-{door}").Append("first").Order(), (await TokensAsync("acme", "1")).Order());
        Assert.Equal(doors.Select(door => $"bolt-{door}").Order(), Market.Refused.Keys.Order());
    }

    [Fact]
    public async Task Every_read_is_refused_also_after_the_owner_has_filled_the_cache()
    {
        await DropAsync("acme", "1", "secret");
        foreach (var door in Enum.GetValues<ReadDoor>())
        {
            Assert.Equal(["secret"], await As("acme", () => Calls.ReadAsync(door, "1")));
            Assert.Equal(["secret"], await As(null, () => Calls.ReadAsync(door, "1")));
            await RefusesAsync("bolt", () => Calls.ReadAsync(door, "1"));
        }

        await RefusesAsync("bolt", () => Client.Entities.ListTimersAsync("market-purse", "1"));
        await RefusesAsync("bolt", () => Client.Entities.ActOnTimerAsync("market-purse", "1", new ActOnTimer("any", TimerVerb.Cancel)));
        await RefusesAsync("bolt", () => Client.Entities.Get<Purse>("1").PurgeAsync());
    }

    [Fact]
    public async Task An_observer_of_a_free_id_is_refused_when_another_tenant_takes_it()
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        await using var ofAcme = Client.Entities.ObserveAsync("market-purse", "1", deadline.Token).GetAsyncEnumerator(deadline.Token);
        await using var ofBolt = Client.Entities.ObserveAsync("market-purse", "1", deadline.Token).GetAsyncEnumerator(deadline.Token);
        await As("acme", () => ofAcme.MoveNextAsync().AsTask());
        await As("bolt", () => ofBolt.MoveNextAsync().AsTask());

        await DropAsync("acme", "1", "secret");

        Assert.True(await ofAcme.MoveNextAsync());
        Assert.Contains("secret", ofAcme.Current!.State);
        await RefusesAsync("bolt", () => ofBolt.MoveNextAsync().AsTask());
    }

    [Fact]
    public async Task Of_tenants_that_create_one_id_at_once_only_one_gets_it()
    {
        string[] tenants = ["acme", "bolt", "core"];
        var purses = Enumerable.Range(0, 30).Select(number => $"{number}").ToList();
        await Task.WhenAll(from purse in purses from tenant in tenants.Concat(tenants) select DropAsync(tenant, purse, tenant));

        foreach (var purse in purses) Assert.True(await TokensAsync(null, purse) is [var first, var second] && first == second);
    }

    [Fact]
    public async Task The_owner_outlasts_a_crash_and_the_command_of_an_operator()
    {
        await DropAsync("acme", "1", "first");
        await DropAsync(null, "1", "second");
        await Host.RestartAsync(crash: true);

        await RefusesAsync("bolt", () => Calls.ReadAsync(ReadDoor.Client, "1"));
        Assert.Equal(["first", "second"], await TokensAsync("acme", "1"));
    }

    [Fact]
    public async Task An_entity_without_an_owner_is_never_adopted()
    {
        foreach (var tenant in new[] { null, "acme", "bolt" }) await DropAsync(tenant, "1", $"of-{tenant}");

        Assert.Equal(["of-", "of-acme", "of-bolt"], await TokensAsync("core", "1"));
    }

    [Fact]
    public async Task A_deleted_id_is_free_and_the_repeat_of_its_deletion_is_still_answered()
    {
        var once = new ExecuteOptions { RequestId = "delete-1" };
        await DropAsync("acme", "1", "first");
        await As("acme", () => Client.Entities.Get<Purse>("1").ExecuteAsync(new Discard(), once));
        await DropAsync("bolt", "1", "second");

        var repeat = await As("acme", () => Client.Entities.Get<Purse>("1").ExecuteVersionedAsync(new Discard(), once));

        Assert.True(repeat.Replayed);
        Assert.Equal(["second"], await TokensAsync("bolt", "1"));
    }

    [Fact]
    public async Task A_deleted_entity_hides_its_pending_sends()
    {
        await DropAsync("bolt", "heir", "first");
        await As("acme", () => Client.Entities.Get<Purse>("1").ExecuteAsync(new Bequeath("heir", "secret")));

        await RefusesAsync("bolt", () => Client.Entities.ListTimersAsync("market-purse", "1"));
        Assert.Single((await As("acme", () => Client.Entities.ListTimersAsync("market-purse", "1")))!);
    }

    [Fact]
    public async Task An_entity_has_all_its_32_tags_but_not_that_of_another_tenant()
    {
        var purse = Client.Entities.Get<Purse>("1");
        string[] tags = [.. Enumerable.Range(0, 32).Select(number => $"tag-{number}")];

        await As("acme", () => purse.ExecuteAsync(new Label(tags)));
        await RefusesAsync("acme", () => purse.ExecuteAsync(new Label(["tenant:bolt"])));

        Assert.Equal(tags, (await Client.Entities.DescribeAsync("market-purse", "1", Cancel))!.Tags);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_tenants_use_one_request_id_on_a_shared_entity(bool inBatch)
    {
        string[] ids = ["invoice-17", "invoice-18"];
        foreach (var isRepeat in new[] { false, true })
        {
            foreach (var tenant in new[] { "acme", "bolt" })
            {
                var replies = await As(tenant, () => inBatch ? PinInBatchAsync() : PinAsync());
                Assert.All(replies, reply => Assert.Equal(isRepeat, reply.Replayed));
            }
        }

        Assert.Equal(4, (await Client.Entities.Get<Noticeboard>("all").DescribeAsync(Cancel))!.State.Count);

        async Task<Executed[]> PinInBatchAsync()
        {
            var commands = ids.Select(id => BatchCommand.For("all", new Pin("same"), new() { RequestId = id }));
            return [.. (await Client.Entities.ExecuteManyAsync(commands)).Select(outcome => outcome.Value)];
        }

        Task<Executed[]> PinAsync() => Task.WhenAll(ids.Select(
            id => Client.Entities.ExecuteAsync("market-noticeboard", "all", "pin", """{"token":"same"}""", new() { RequestId = id })));
    }

    [Theory]
    [InlineData("acme", "acme", null)]
    [InlineData("acme", null, "acme")]
    [InlineData(null, "acme", null)]
    [InlineData(null, null, "acme")]
    public async Task A_request_takes_effect_once_with_and_without_its_tenant(string? creator, string? first, string? second)
    {
        var purse = Client.Entities.Get<Purse>("1");
        await DropAsync(creator, "1", "open");

        await PayAsync(first, "in-turn");
        await PayAsync(second, "in-turn");
        await Task.WhenAll(PayAsync(first, "at-once"), PayAsync(second, "at-once"));

        Assert.Equal(["open", "in-turn", "at-once"], await TokensAsync(null, "1"));

        Task PayAsync(string? tenant, string id) => As(tenant, () => purse.ExecuteAsync(new Drop(id), new() { RequestId = id }));
    }

    [Fact]
    public async Task A_tenants_undo_bars_only_its_own_request()
    {
        var board = Host.Grains.GetRecordGrain<ICommandGrain>("entity/market-noticeboard", "all");
        var pin = new CommandCall { Command = "pin", Body = """{"token":"same"}""", RequestId = "1" };
        await As("core", () => board.ExecuteAsync(pin, Cancel));

        await As("acme", () => board.ExecuteAsync(pin with { RequestId = "undo-1", Undoes = "1" }, Cancel));

        var barred = Assert.IsType<CommandReply.Refused>(await As("acme", () => board.ExecuteAsync(pin, Cancel)));
        Assert.Equal(ActorsErrorCode.AlreadyUndone, barred.Refusal.Code);
        Assert.False(Assert.IsType<CommandReply.Done>(await As("bolt", () => board.ExecuteAsync(pin, Cancel))).Replayed);
    }

    [Fact]
    public async Task A_reused_request_id_is_refused_under_the_name_that_its_caller_knows()
    {
        var once = new ExecuteOptions { RequestId = "invoice-17" };
        using var acme = ActorsContext.SetTenant("acme");
        var purse = Client.Entities.Get<Purse>("1");
        await purse.ExecuteAsync(new Drop("one"), once, Cancel);

        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => purse.ExecuteAsync(new Drop("two"), once, Cancel));

        Assert.Equal(ActorsErrorCode.RequestIdReused, refused.Code);
        Assert.Contains("'invoice-17'", refused.Message);
    }
}
