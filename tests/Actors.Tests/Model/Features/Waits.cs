using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Sagas;

namespace Actors.Tests.Model.Features;

/// <summary>Offers that a handler accepts or a caller declines, within a time from their input. They emit each stage.</summary>
internal sealed class Waits : Feature
{
    private readonly List<string> _open = [];
    private readonly HashSet<string> _declined = [];
    private readonly HashSet<string> _accepting = [];

    internal override void AddTo(ActorsBuilder actors) => actors.AddEntity<Bidder>().AddSaga<Offer>();

    [Step]
    internal async Task Start(ModelAccount account, int choice)
    {
        var id = World.NewName("offer");
        _open.Add(id);
        if (choice % 3 == 0) World.Host.LoseReply(id);
        await Client.Sagas.StartAsync<Offer>(id, new Validity(Minutes: 10 + (choice % 20)));
        if (choice % 2 == 0) await AnswerAsync(id, choice / 2);
    }

    [Step]
    internal Task Answer(ModelAccount account, int choice)
        => _open.Count == 0 ? Task.CompletedTask : AnswerAsync(_open[choice % _open.Count], choice / 3);

    internal override async Task<bool> RepairAsync()
    {
        var isUnderWay = false;
        foreach (var id in _open)
        {
            isUnderWay |= !(await Client.Sagas.Get<Offer>(id).DescribeAsync()).IsFinal;
            isUnderWay |= (await SendsAsync(id)).Any(send => send.Failure?.Code != "signal-refused");
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var id in _open)
        {
            var saga = await Client.Sagas.Get<Offer>(id).DescribeAsync();
            var refused = await SendsAsync(id);
            var isAccepted = _accepting.Contains(id) && refused.Count == 0;
            var end = (isAccepted, _declined.Contains(id)) switch
            {
                (true, false) => "completed: offered sold",
                (false, true) => "declined: offered",
                (false, false) => "no-signal: offered",
                _ => "both answers were taken",
            };
            var read = new ReadFeed { Kind = "saga/offer", Prefix = id, Types = ["offered", "sold"] };
            var events = string.Join(' ', (await ReadAllEventsAsync(read)).Select(one => one.Type));
            var actual = $"{saga.Error?.Code ?? WireNames.Of(saga.Status)}: {events}";
            World.Require(actual == end, "Only one answer is taken, and each event is emitted once", $"{id} is '{actual}', not '{end}'");
            foreach (var send in refused) await Client.Entities.ActOnTimerAsync("bidder", id, new ActOnTimer(send.Name, TimerVerb.Cancel));
        }

        _open.Clear();
    }

    private async Task<IReadOnlyList<TimerDescription>> SendsAsync(string id) => await Client.Entities.ListTimersAsync("bidder", id) ?? [];

    private async Task AnswerAsync(string id, int choice)
    {
        if (choice % 5 == 0) World.Host.LoseReply(id);
        if (choice % 3 > 0 && _accepting.Add(id)) await Client.Entities.Get<Bidder>(id).ExecuteAsync(new Bid());
        if (choice % 3 == 1) return;

        var refusal = await Record.ExceptionAsync(() => Client.Sagas.Get<Offer>(id).SignalAsync(Offer.Declined, new Verdict()));
        var hasLost = refusal is ActorsException { Code: ActorsErrorCode.SagaActionConflict } && !_declined.Contains(id);
        World.Require(refusal is null || hasLost, "A signal that has won can be repeated", $"{id}: {refusal}");
        if (refusal is null) _declined.Add(id);
    }

    internal sealed record Validity(int Minutes);

    internal sealed record Verdict;

    internal sealed record Offered;

    internal sealed record Sold;

    [Saga("offer")]
    internal sealed class Offer : SagaDefinition<Validity>
    {
        internal static readonly SagaSignal<Verdict> Accepted = new("accepted");
        internal static readonly SagaSignal<Verdict> Declined = new("declined");

        protected override void Build(SagaBuilder<Validity> saga) => saga
            .Emit(_ => new Offered())
            .WaitForAny("answer", x => TimeSpan.FromMinutes(x.Input.Minutes), Accepted, Declined)
            .FailIf("declined", x => x.HasResult(Declined))
            .Delay("cool-off", x => TimeSpan.FromSeconds(x.Input.Minutes))
            .Emit(_ => new Sold());
    }

    internal sealed record BidderState;

    internal sealed record Bid : ICommand<Bidder>;

    [Entity("bidder")]
    internal sealed class Bidder : Entity<BidderState>, IHandle<Bid>
    {
        public HandlerResult Handle(Bid command) => Update(State).Signal<Offer>(Id, Offer.Accepted, new Verdict());
    }
}
