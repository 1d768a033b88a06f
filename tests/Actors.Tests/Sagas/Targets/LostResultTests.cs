using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>A step returns a result with a field that JSON cannot write.</summary>
public sealed class LostResultTests
{
    [Fact]
    public async Task The_saga_is_stuck_at_that_step()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<Booking>().Services.AddSingleton<Desk>());

        var saga = await host.Client.Sagas.StartAsync<Booking>("a", new Trip(), cancellationToken: Cancel);

        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status != SagaStatus.Running);
        var stuck = await saga.DescribeAsync(Cancel);
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.UnreadableReply), (stuck.Status, stuck.Error?.Code));
    }

    internal sealed record Trip;

    internal sealed class Ticket
    {
        public Ticket? Self;
    }

    internal sealed class Desk
    {
        private readonly Ticket _ticket = new();

        internal Task<Ticket> BookAsync() => Task.FromResult(_ticket.Self = _ticket);
    }

    [Saga("lost-result")]
    internal sealed class Booking : SagaDefinition<Trip>
    {
        protected override void Build(SagaBuilder<Trip> saga)
            => saga.Pivot(new StepResult<Ticket>("book"), step => step.Do<Desk>((desk, _, _) => desk.BookAsync()));
    }
}
