using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Testing;

namespace Actors.Manual.Tests.Sagas;

/// <summary>Examples of docs/saga-steps.md and docs/timers.md.</summary>
[SecondTier]
public sealed class TableBookingTests
{
    [Fact]
    public async Task A_restaurant_accepts_one_booking_and_rejects_another()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Bistro>().AddSaga<TableBooking>());
        var (actors, input) = (host.Client, new TableInput(DateTimeOffset.UtcNow.AddDays(1), AnswerMinutes: 15));
        var first = await actors.Sagas.StartAsync("b-1", input);
        var second = await actors.Sagas.StartAsync("b-2", input);

        await actors.Entities.Get<Bistro>("roma").ExecuteAsync(new AnswerBooking("b-1"));
        await second.SignalAsync(TableBooking.Rejected, new NoTable("We are full."));
        await host.SettleAsync();
        await host.AdvanceAsync(TimeSpan.FromHours(23));

        Assert.Equal(7, (await first.ResultAsync()).ResultOf(TableBooking.Accepted).Number);
        Assert.Equal("rejected", (await second.DescribeAsync()).Error?.Code);
    }
}

[Saga("table-booking")]
public sealed class TableBooking : SagaDefinition<TableInput>
{
    public static readonly SagaSignal<FreeTable> Accepted = new("accepted");
    public static readonly SagaSignal<NoTable> Rejected = new("rejected");

    protected override void Build(SagaBuilder<TableInput> saga) => saga
        .Deadline(x => x.Input.At)
        .WaitForAny("answer", x => TimeSpan.FromMinutes(x.Input.AnswerMinutes), Accepted, Rejected)
        .FailIf("rejected", x => x.HasResult(Rejected), x => x.Result(Rejected).Reason)
        .Emit(x => new TableBooked(x.Result(Accepted).Number))
        .DelayUntil("remind", x => x.Input.At.AddHours(-2))
        .Emit(x => new GuestExpected(x.Input.At));
}

[Entity("bistro")]
public sealed class Bistro : Entity<BistroState>, IHandle<AnswerBooking>
{
    public HandlerResult Handle(AnswerBooking command)
        => Update(State).Signal<TableBooking>(command.Booking, TableBooking.Accepted, new FreeTable(Number: 7));
}

public sealed record BistroState;

public sealed record AnswerBooking(string Booking) : ICommand<Bistro>;

public sealed record TableInput(DateTimeOffset At, int AnswerMinutes) : ISagaInput<TableBooking>;

public sealed record FreeTable(int Number);

public sealed record NoTable(string Reason);

public sealed record TableBooked(int Number);

public sealed record GuestExpected(DateTimeOffset At);
