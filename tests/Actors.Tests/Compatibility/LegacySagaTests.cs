using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Compatibility;

#pragma warning disable CS0618 // These tests are written against 0.1.0.

public sealed class LegacySagaTests
{
    private static readonly SagaBlueprint Blueprint = new Count().ToBlueprint();

    [Theory]
    [InlineData(5, SagaStatus.Completed, 6)]
    [InlineData(0, SagaStatus.Compensated, 100)]
    public async Task A_saga_with_untyped_commands_runs(int amount, SagaStatus status, int total)
    {
        await using var host = await ActorsTestHost.StartAsync(
            options => options.Configure = actors => actors.AddEntity<Tally>().AddSaga<Count>());
        var saga = await host.Client.Sagas.StartAsync<Count>("c-1", new Raise(amount), null, Cancel);
        await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);

        SagaPage page = await host.Client.Sagas.ListAsync(new ListSagas { Status = status }, Cancel);
        Assert.Single(page.Items);
        Assert.Equal(total, (await host.Client.Entities.Get<Tally>("c-1").DescribeAsync(Cancel))!.State.Total);
    }

    [Fact]
    public void The_retry_of_a_compensation_applies_to_its_undo()
    {
        var retry = Blueprint.Plan.Steps[0].UndoRetry;
        Assert.Equal((1, 3d, 9, "busy"), (retry.Delay.Seconds, retry.DelayFactor, retry.DelayMax.Seconds, retry.RetriedCodes.Single()));
    }

    [Fact]
    public void The_old_members_of_a_retry_are_not_in_its_json()
    {
        var members = JsonNode.Parse(ActorsJson.Write(SagaRetry.Brief))!.AsObject().Select(member => member.Key);
        Assert.Empty(members.Intersect(["first", "factor", "max", "codes"]));
    }

    [Fact]
    public void One_status_is_a_filter() => Assert.Equal(SagaStatus.Stuck, new ListSagas { Status = SagaStatus.Stuck }.Statuses.Single());

    [Fact]
    public void A_frame_gives_the_command_of_a_step()
    {
        var frame = new SagaFrame("c-1", Blueprint.NormalizeInput("""{ "amount": 4 }"""), [], null);
        var command = Blueprint.Command(2, undo: false, frame);
        Assert.True(Blueprint.TryKey(2, undo: false, frame, out var key));
        Assert.Equal((key, CommandNames.Of(typeof(Raise)), """{"amount":4}"""), (command.Key, command.Name, command.Body));
    }

    public sealed record Raise(int Amount) : ICommand<Tally, int>;

    public sealed record TallyState
    {
        public int Total { get; init; }
    }

    [Entity("tally")]
    public sealed class Tally : Entity<TallyState>, IHandle<Raise, int>
    {
        public HandlerResult<int> Handle(Raise command)
        {
            if (command.Amount == 0) return Refuse("no-amount", "Use an amount other than 0.");
            return Next(new TallyState { Total = State.Total + command.Amount }, command.Amount);
        }
    }

    [Saga("count")]
    public sealed class Count : SagaDefinition<Raise>
    {
        protected override void Build(SagaBuilder<Raise> saga) => saga
            .Compensation("mark", undo => undo
                .Retry(new SagaRetry { First = TimeSpan.FromSeconds(1), Factor = 3, Max = TimeSpan.FromSeconds(9), Codes = ["busy"] })
                .Call<Tally>(context => context.Id, _ => new Raise(100)))
            .Compensatable("first", step => step
                .Do<Tally>(context => context.Id, object (_) => new Raise(1))
                .Undo<Tally>(context => context.Id, object (_) => new Raise(-1)))
            .Pivot("second", step => step.Do<Tally>(context => context.Id, context => context.Input));
    }
}
