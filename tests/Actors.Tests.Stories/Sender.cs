using Actors.Commands;
using Actors.Entities;
using Shop;

namespace Actors.Tests.Stories;

/// <summary>Reserves stock with a send, which fails while there is too little.</summary>
[Entity("sender")]
public sealed class Sender : Entity<SenderState>, IHandle<SendReservation>, IHandle<EnqueueExport>
{
    public HandlerResult Handle(SendReservation command)
        => Update(new SenderState { Sent = State.Sent + 1 }).Send<Stock>(Id, new Reserve(command.OrderId, command.Quantity));

    public HandlerResult Handle(EnqueueExport command) => Update(new SenderState { Sent = State.Sent + 1 }).Enqueue(new Export(Id));
}

public sealed record EnqueueExport : ICommand<Sender>;

public sealed record SendReservation(string OrderId, int Quantity) : ICommand<Sender>;

public sealed record SenderState
{
    public int Sent { get; init; }
}
