using Actors.Sagas;

namespace Actors.Manual.Tests.Sagas;

[Saga("holiday")]
public sealed class Holiday : SagaDefinition<HolidayInput>
{
    protected override void Build(SagaBuilder<HolidayInput> saga) => saga
        .Compensatable("room", step => step
            .Do<IHotel>((hotel, x, token) => hotel.BookAsync(x.Id, x.Input.Guest, token))
            .Undo<IHotel>((hotel, x, token) => hotel.CancelAsync(x.Id, token)))
        .Pivot("flight", step => step
            .Do<IAirline>((airline, x, token) => airline.BookAsync(x.Id, x.Input.Guest, token)));
}

public sealed record HolidayInput(string Guest) : ISagaInput<Holiday>;

public interface IHotel
{
    Task BookAsync(string bookingId, string guest, CancellationToken cancellationToken);

    Task CancelAsync(string bookingId, CancellationToken cancellationToken);
}

public interface IAirline
{
    Task BookAsync(string bookingId, string guest, CancellationToken cancellationToken);
}
