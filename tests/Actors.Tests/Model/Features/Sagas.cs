using Actors.Sagas;
using Actors.Tests.Model.Builds;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>Sagas that hold on several accounts in a loop, take a seat from a grain, wait for a signal, and pay.</summary>
internal sealed class Sagas : Feature
{
    private const string Claim = "Each step of a saga happens once, or is undone once";

    private readonly List<Order> _open = [];
    private readonly Seats _seats = new();

    internal override void AddTo(ActorsBuilder actors) => actors.Services.AddSingleton(_seats);

    [Step(4)]
    internal async Task Start(ModelAccount account, int choice)
    {
        ModelAccount[] accounts = [account, .. World.Customers.Take(choice % 3)];
        var order = new Order(World.NewName("order"), accounts);
        _open.Add(order);
        foreach (var (target, token) in order.Tokens("hold").Concat(order.Tokens("release"))) target.Ask(token, Claim);
        account.Ask($"{order.Id}-pay", Claim);
        if (choice % 7 == 0) World.Host.LoseReply(order.Id);
        await SendStartAsync(order, choice);
    }

    [Step]
    internal Task StartAgain(ModelAccount account, int choice) => WithOrderAsync(choice, order => SendStartAsync(order, choice));

    [Step(2)]
    internal Task Approve(ModelAccount account, int choice) => WithOrderAsync(choice, order => ApproveAsync(order, choice));

    [Step]
    internal Task Cancel(ModelAccount account, int choice) => WithOrderAsync(choice, async order =>
    {
        var refusal = await Record.ExceptionAsync(() => Handle(order).CancelAsync());
        order.IsCancelled |= refusal is null;
        var isExpected = refusal is null or ActorsException { Code: ActorsErrorCode.SagaNotCancellable };
        World.Require(isExpected, "A saga is cancelled, or is too far", $"{refusal}");
    });

    internal override async Task<bool> RepairAsync()
    {
        var isUnderWay = false;
        foreach (var order in _open)
        {
            var saga = await Handle(order).DescribeAsync();
            if (saga.IsFinal) continue;
            isUnderWay = true;

            // A purge has removed the reply to a step in doubt.
            var lacksReply = saga.Status == SagaStatus.Stuck && order.MetPurge && $"{saga.Error?.Detail}".Contains("purged");
            if (lacksReply) await Handle(order).TerminateAsync();
            else await ApproveAsync(order, choice: 1);
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var order in _open)
        {
            var saga = await Handle(order).DescribeAsync();
            var isCompleted = saga.Status == SagaStatus.Completed;
            var expected = order.IsCancelled ? SagaStatus.Compensated : SagaStatus.Completed;
            var hasReason = saga.Status == expected || (order.MetPurge && saga.IsFinal);
            World.Require(hasReason, "A saga completes unless it is cancelled", $"{order.Id} is {saga.Status}: {saga.Error}");

            foreach (var ((account, hold), (_, release)) in order.Tokens("hold").Zip(order.Tokens("release")))
            {
                var tokens = await World.TokensAsync(account);

                // An operator can end a saga between two holds.
                var isHeld = isCompleted || tokens.Contains(hold);

                // An operator can end a saga between two undos.
                var isUndone = saga.Status == SagaStatus.Compensated || (order.IsCancelled && tokens.Contains(release));
                account.Ask(hold, Claim).End(isHeld ? 1 : 0);
                account.Ask(release, Claim).End(isHeld && isUndone ? 1 : 0);
            }

            var seats = _seats.TakenBy(order.Id);
            var hasRightSeats = saga.Status == SagaStatus.Terminated || seats == (isCompleted ? 1 : 0);
            World.Require(hasRightSeats, Claim, $"{order.Id} is {saga.Status}, and has {seats} seats");

            var payment = order.Accounts[0].Ask($"{order.Id}-pay", Claim);
            if (saga.Status == SagaStatus.Terminated) payment.Doubt();
            else payment.End(isCompleted ? 1 : 0);
        }

        _open.Clear();
    }

    private SagaHandle Handle(Order order) => Client.Sagas.Get("order", order.Id);

    private Task WithOrderAsync(int choice, Func<Order, Task> act)
        => _open.Count == 0 ? Task.CompletedTask : act(_open[choice / 3 % _open.Count]);

    private async Task SendStartAsync(Order order, int choice)
    {
        string[] ids = [.. order.Accounts.Select(account => account.Id)];
        var refusal = await Record.ExceptionAsync(() => World.CallerOf(choice).OrderAsync(Client, order.Id, ids));
        World.Require(refusal is null, "Each build can start a saga, and repeat that", $"{order.Id}: {refusal?.Message}");
        if (refusal is not null && await Record.ExceptionAsync(() => Handle(order).DescribeAsync()) is not null) _open.Remove(order);
    }

    private async Task ApproveAsync(Order order, int choice)
    {
        var refusal = await Record.ExceptionAsync(() => World.CallerOf(choice).ApproveAsync(Handle(order)));
        var isTooLate = refusal is ActorsException && (await Handle(order).DescribeAsync()).Direction == SagaDirection.Backward;
        World.Require(refusal is null || isTooLate, "Each build can signal a saga, and repeat that", $"{order.Id}: {refusal?.Message}");
    }

    private sealed class Order(string id, ModelAccount[] accounts)
    {
        private readonly int _purges = accounts.Sum(account => account.Purges);

        internal string Id => id;

        internal ModelAccount[] Accounts => accounts;

        internal bool IsCancelled { get; set; }

        internal bool MetPurge => accounts.Sum(account => account.Purges) > _purges;

        internal IEnumerable<(ModelAccount Account, string Token)> Tokens(string kind)
            => accounts.Select((account, index) => (account, $"{id}-{kind}-{index}"));
    }
}
