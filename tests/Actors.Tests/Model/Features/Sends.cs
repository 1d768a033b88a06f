using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Tests.Model.Builds;

namespace Actors.Tests.Model.Features;

/// <summary>
/// A teller that deposits by a send, or by a saga that it starts. It keeps the first build's command, which the second one has renamed.
/// </summary>
internal sealed class Sends : Feature
{
    private readonly List<(ModelAccount Account, string Token, Effect Effect, bool IsOrdered)> _sent = [];

    // The others may have been deleted after their retention.
    private readonly List<string> _uncheckedErrands = [];

    internal override void AddTo(ActorsBuilder actors) => actors.AddEntity<Teller>().AddSaga<Errand>();

    [Step(3)]
    internal async Task Send(ModelAccount account, int choice)
    {
        var token = World.NewName("send");
        var order = new Forward(account.Id, token, BySaga: choice % 3 == 0, Closes: choice % 4 == 0);
        if (choice % 5 == 0) World.Host.LoseReply("teller");
        await Client.Entities.Get<Teller>("teller").ExecuteAsync(order);

        var effect = account.Ask(token, "A send takes effect once");
        effect.Doubt();
        _sent.Add((account, token, effect, IsOrdered: !order.BySaga));
        if (order.BySaga) _uncheckedErrands.Add(token);
    }

    internal override async Task<bool> RepairAsync()
    {
        if (await Client.Entities.ListTimersAsync("teller", "teller") is { Count: > 0 }) return true;
        var sagas = await Task.WhenAll(_uncheckedErrands.Select(id => Client.Sagas.Get<Errand>(id).DescribeAsync()));
        return sagas.Any(saga => !saga.IsFinal);
    }

    internal override async Task CheckAsync()
    {
        _uncheckedErrands.Clear();
        foreach (var sent in _sent) sent.Effect.Acknowledge();
        foreach (var account in World.Customers)
        {
            var tokens = await World.TokensAsync(account);
            var ordered = _sent.Where(sent => sent.Account == account && sent.IsOrdered).Select(sent => sent.Token).ToList();
            var isInOrder = ordered.Intersect(tokens).SequenceEqual(tokens.Intersect(ordered));
            World.Require(isInOrder, "Sends to one entity arrive in order", string.Join(' ', tokens));
        }
    }

    private static FirstBuild.Deposit DepositOf(string token) => new(token, 100, FirstBuild.Level.Gold);

    [Entity("teller")]
    internal sealed class Teller : Entity<TellerState>, IHandle<Forward>
    {
        public HandlerResult Handle(Forward command)
        {
            var change = command.Closes ? Remove() : Update(State);
            return command.BySaga
                ? change.Start<Errand>(command.Token, new Slip(command.Account))
                : change.Send(command.Account, DepositOf(command.Token));
        }
    }

    internal sealed record TellerState;

    internal sealed record Forward(string Account, string Token, bool BySaga, bool Closes) : ICommand<Teller>;

    internal sealed record Slip(string Account) : ISagaInput<Errand>;

    [Saga("errand")]
    internal sealed class Errand : SagaDefinition<Slip>
    {
        protected override void Build(SagaBuilder<Slip> saga) => saga.Pivot("deposit", step => step
            .Do<FirstBuild.Account>(x => x.Input.Account, x => DepositOf(x.Id))
            .Retry(new SagaRetry { Attempts = 1000, Delay = TimeSpan.FromMinutes(10), DelayMax = TimeSpan.FromMinutes(10) }));
    }
}
