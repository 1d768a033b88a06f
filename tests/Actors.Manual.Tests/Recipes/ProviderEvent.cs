using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Recipes;

[Entity("provider-event")]
public sealed class ProviderEvent : Entity<ProviderEventState>, IHandle<Receive>
{
    public HandlerResult Handle(Receive command)
    {
        if (Exists) return State.Received == command ? Reply() : Refuse("differs", $"Event {Id} came before with other values.");
        return Update(new ProviderEventState { Received = command }).Send<Bill>(command.Bill, new Settle(command.Cents));
    }
}

public sealed record ProviderEventState
{
    public Receive? Received { get; init; }
}

public sealed record Receive(string Bill, long Cents) : ICommand<ProviderEvent>;

// The provider's JSON. Without the attribute, a misspelled member would book 0 cents.
public sealed record PaymentEvent(string Id, string Bill, [property: JsonRequired] long Cents);
