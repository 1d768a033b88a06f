using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;

namespace Actors.Tests.Model.Features;

/// <summary>Sagas that charge a card again after refusals, until a payment is signalled, and that otherwise suspend it.</summary>
internal sealed class Dunning : Feature
{
    private const int Attempts = 3;

    private readonly List<Bill> _open = [];

    internal override void AddTo(ActorsBuilder actors) => actors.AddEntity<Card>().AddSaga<Collect>();

    [Step]
    internal async Task Start(ModelAccount account, int choice)
    {
        var bill = new Bill(World.NewName($"{account.Id}-bill"), new Terms(Declines: choice % (Attempts + 1)));
        _open.Add(bill);
        if (choice % 3 == 0) World.Host.LoseReply(bill.Id);
        if (choice % 5 == 0) await PayAsync(bill);
        await Client.Sagas.StartAsync<Collect>(bill.Id, bill.Terms);
    }

    [Step]
    internal Task Pay(ModelAccount account, int choice) => _open.Count == 0 ? Task.CompletedTask : PayAsync(_open[choice % _open.Count]);

    internal override async Task<bool> RepairAsync()
    {
        var isUnderWay = false;
        foreach (var bill in _open)
        {
            var saga = await Handle(bill).DescribeAsync();
            isUnderWay |= !saga.IsFinal;

            // A sweeper can be faster than the operator.
            var refusal = saga.NextAttemptAt is null ? null : await Record.ExceptionAsync(() => Handle(bill).RetryAsync());
            var isExpected = refusal is null or ActorsException { Code: ActorsErrorCode.SagaActionConflict };
            World.Require(isExpected, "An operator can end the delay of a saga", $"{refusal}");
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var bill in _open)
        {
            var saga = await Handle(bill).DescribeAsync();
            var effects = (await Client.Entities.Get<Card>(bill.Id).DescribeAsync())?.State.Effects ?? "";
            var unpaid = bill.Terms.Declines < Attempts ? "charged" : "suspended";
            var isCharged = saga.Result?.Contains("\"charge\"") is true;
            var holds = saga.Status == SagaStatus.Completed && isCharged == (effects == "charged");
            holds &= effects == unpaid || (bill.IsPaid && effects == "");
            World.Require(
                holds, "A bill is charged once, or else paid or suspended", $"{bill.Id} is {saga.Status}: '{effects}', {saga.Error}");
        }

        _open.Clear();
    }

    private SagaHandle Handle(Bill bill) => Client.Sagas.Get<Collect>(bill.Id);

    private async Task PayAsync(Bill bill)
    {
        var refusal = await Record.ExceptionAsync(() => Handle(bill).SignalOrStartAsync("paid", new Payment(), bill.Terms));
        var isTooLate = refusal is ActorsException { Code: ActorsErrorCode.SagaActionConflict } && !bill.IsPaid;
        World.Require(refusal is null || isTooLate, "A signal that was accepted can be repeated", $"{bill.Id}: {refusal}");
        bill.IsPaid |= refusal is null;
    }

    private sealed record Bill(string Id, Terms Terms)
    {
        internal bool IsPaid { get; set; }
    }

    internal sealed record Terms(int Declines);

    internal sealed record Payment;

    [Saga("collect")]
    internal sealed class Collect : SagaDefinition<Terms>
    {
        private static readonly SagaRetry Hours =
            new() { Attempts = Attempts, Delay = TimeSpan.FromHours(2), DelayMax = TimeSpan.FromDays(1), RetriedCodes = ["no"] };

        protected override void Build(SagaBuilder<Terms> saga) => saga
            .Pivot("charge", step => step
                .Do<Card>(x => x.Id, x => new Debit(IsDeclined: x.Refusals < x.Input.Declines))
                .Retry(Hours)
                .Until<Payment>("paid")
                .ContinueOn("no"))
            .When("unpaid", x => x.RefusalOf("charge") is not null, unpaid => unpaid
                .Retriable("suspend", step => step.Do<Card>(x => x.Id, _ => new Suspend())));
    }

    [Entity("card")]
    internal sealed class Card : Entity<CardState>, IHandle<Debit, bool>, IHandle<Suspend, bool>
    {
        public HandlerResult<bool> Handle(Debit command)
            => command.IsDeclined ? Refuse("no", "Declined.") : Update(new CardState { Effects = $"{State.Effects}charged" }, true);

        public HandlerResult<bool> Handle(Suspend command) => Update(new CardState { Effects = $"{State.Effects}suspended" }, true);
    }

    internal sealed record CardState
    {
        public string Effects { get; init; } = "";
    }

    internal sealed record Debit(bool IsDeclined) : ICommand<Card, bool>;

    internal sealed record Suspend : ICommand<Card, bool>;
}
