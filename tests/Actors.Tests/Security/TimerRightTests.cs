using Actors.Tests.Sagas;
using Shop;

namespace Actors.Tests.Security;

public sealed class TimerRightTests : IAsyncLifetime
{
    private const string Schedule = "{'intervalSeconds':86400,'to':{'command':{'type':'counter','id':'c','name':'add','body':{'amount':1}}}}";

    private readonly GuardedSagaNode _node = new();

    public ValueTask InitializeAsync() => _node.InitializeAsync(actors => actors.AddEntity<Stock>(), _ => { });

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_writer_reads_timers_and_only_an_operator_cancels_them()
    {
        var writer = await _node.TokenAsync("wanda", "entities:write:stock/*");
        var operating = await _node.TokenAsync("olga", "entities:operate:stock/held");
        await _node.OkAsync("POST entities/stock/held/commands/restock", "{'quantity':1}", writer);
        await _node.OkAsync("POST entities/stock/held/commands/hold", "{'orderId':'o','quantity':1}", writer);

        Assert.Single((await _node.OkAsync("GET entities/stock/held/timers", token: writer))["items"]!.AsArray());
        Assert.Equal(403, (await _node.SendAsync("GET entities/stock/held/timers", token: operating)).Status);
        Assert.Equal(403, (await _node.SendAsync("POST entities/stock/held/timers/o/actions/cancel", token: writer)).Status);
        Assert.Equal(204, (await _node.SendAsync("POST entities/stock/held/timers/o/actions/cancel", token: operating)).Status);
    }

    [Fact]
    public async Task An_operator_runs_a_schedule_but_cannot_create_one_or_read_its_command()
    {
        var operating = await _node.TokenAsync("olga", "schedules:operate:*");
        var writer = await _node.TokenAsync("wanda", "schedules:write:*");
        Assert.Equal(403, (await _node.SendAsync("PUT schedules/count", Schedule, operating)).Status);
        Assert.Equal(403, (await _node.SendAsync("PUT schedules/count", Schedule, writer)).Status);
        await _node.OkAsync("PUT schedules/count", Schedule);

        Assert.Equal(403, (await _node.SendAsync("POST schedules/count/actions/run", token: writer)).Status);
        Assert.Null((await _node.OkAsync("POST schedules/count/actions/run", token: operating))["to"]!["command"]!["body"]);
        Assert.NotNull((await _node.OkAsync("GET schedules/count", token: writer))["to"]!["command"]!["body"]);
    }
}
