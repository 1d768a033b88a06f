using Actors.Calls;
using Actors.Entities;
using Actors.Tests.Calls;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Model.Features;

/// <summary>A second process that has too much to do. Its calls are refused at once, or wait while other steps happen.</summary>
internal sealed class Overload : Feature
{
    private readonly List<Call> _waiting = [];
    private Congestion? _congestion;

    [Step]
    internal async Task Refuse(ModelAccount account, int choice)
    {
        var congestion = new Congestion();
        await congestion.OverloadAsync();
        var busy = ClientOf(congestion);

        var call = Send(busy, account, choice);
        var order = World.NewName("refused-order");
        var start = await RefusalOfAsync(World.CallerOf(choice).OrderAsync(busy, order, [account.Id]));
        var refusal = await RefusalOfAsync(call.Outcome);
        congestion.Clear();

        World.Require(IsOverloaded(refusal), "An overloaded process refuses new work", $"{call.Token}: {refusal?.Message}");
        await JudgeAsync(call);
        var look = await Record.ExceptionAsync(() => Client.Sagas.Get("order", order).DescribeAsync());
        var isAbsent = look is ActorsException { Code: ActorsErrorCode.NotFound };
        World.Require(IsOverloaded(start) && isAbsent, "A saga whose start is refused does not exist", $"{order}: {start?.Message}");
    }

    [Step(2)]
    internal Task Wait(ModelAccount account, int choice)
    {
        if (_congestion is null)
        {
            _congestion = new Congestion();

            // With no other call ahead, it gets a place just as its wait runs out.
            _congestion.Queue(ConcurrencyLimit.Usual * (choice % 5 < 2 ? 1 : 3));
        }

        _waiting.Add(Send(ClientOf(_congestion), account, choice));
        return Task.CompletedTask;
    }

    [Step]
    internal async Task EndWaits(ModelAccount account, int choice)
    {
        if (choice % 3 > 0) _congestion?.ExpireWaits();
        await RepairAsync();
    }

    internal override async Task<bool> RepairAsync()
    {
        _congestion?.Clear();
        _congestion = null;
        foreach (var call in _waiting) await JudgeAsync(call);
        var hasSent = _waiting.Count > 0;
        _waiting.Clear();
        return hasSent;
    }

    private static bool IsOverloaded(Exception? exception) => exception is ActorsException { Code: ActorsErrorCode.Overloaded };

    private static ValueTask<Exception?> RefusalOfAsync(Task call)
        => Record.ExceptionAsync(() => call.WaitAsync(Eventually.DefaultTimeout));

    private ActorsClient ClientOf(Congestion congestion)
    {
        var grains = Client.Entities.Calls.Grains;
        var time = World.Host.Services.GetRequiredService<TimeProvider>();
        var calls = new GrainCalls(grains(), Options.Create(congestion.Options), time)
        {
            Grains = grains,
            Admission = congestion.Admission,
        };
        return new ActorsClient(calls, time);
    }

    private Call Send(ActorsClient busy, ModelAccount account, int choice)
    {
        var (token, caller) = (World.NewName("overload"), World.CallerOf(choice / 4));
        var options = new ExecuteOptions { RequestId = token };
        Task DepositAsync(ActorsClient client) => caller.DepositAsync(client, account.Id, token, options);
        async Task SendBatchAsync() => _ = (await busy.Entities.ExecuteManyAsync([caller.ItemOf(account.Id, token)]))[0].Value;

        return (choice % 4) switch
        {
            0 => new Call(account, token, SendBatchAsync()),
            1 => new Call(account, token, caller.DepositAsync(busy, account.Id, token, new ExecuteOptions { AtMostOnce = true })),
            2 => new Call(account, token, DepositAsync(busy)),
            _ => new Call(account, token, DepositAsync(busy)) { RepeatAsync = () => DepositAsync(Client) },
        };
    }

    private async Task JudgeAsync(Call call)
    {
        await Commands.JudgeAsync(World, call.Account, call.Token, call.Outcome.WaitAsync(Eventually.DefaultTimeout));
        if (call.RepeatAsync is not null) await Commands.JudgeAsync(World, call.Account, call.Token, call.RepeatAsync());
    }

    private sealed record Call(ModelAccount Account, string Token, Task Outcome)
    {
        internal Func<Task>? RepeatAsync { get; init; }
    }
}
