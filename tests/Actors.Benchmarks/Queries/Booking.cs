using Actors.Commands;
using Actors.Entities;

namespace Actors.Benchmarks.Queries;

[Entity("booking")]
[Indexed(nameof(BookingState.Customer), nameof(BookingState.Number))]
public sealed class Booking : Entity<BookingState>, IHandle<Book, bool>
{
    public HandlerResult<bool> Handle(Book command) => Update(command.State, true);
}

public sealed record Book(BookingState State) : ICommand<Booking, bool>;

public sealed record BookingState
{
    public string Customer { get; init; } = "";

    public long Number { get; init; }

    public string Text { get; init; } = "";
}
