using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Manual.Tests.Recipes;

/// <summary>
/// Remembers one reported change. Keep the entity until after the provider's last retry, or a repeat is booked again. Events of one bill
/// can reach it in any order. After a restore, ask the provider to send the events since the backup again.
/// </summary>
[Entity("provider-event")]
public sealed class ProviderEvent : Entity<ProviderEventState>, IHandle<Receive>
{
    public HandlerResult Handle(Receive command)
    {
        // Records compare their lists by reference, so compare the JSON.
        var isRepeat = ActorsJson.Write(State.Received) == ActorsJson.Write(command);
        if (Exists) return isRepeat ? Reply() : Refuse("differs", $"Event {Id} came before with other values.");
        return Update(new ProviderEventState { Received = command }).Send<Bill>(command.Bill, new Settle(command.Cents));
    }
}

public sealed record ProviderEventState
{
    public Receive? Received { get; init; }
}

public sealed record Receive(string Bill, long Cents, string[]? Items) : ICommand<ProviderEvent>;

// The provider's JSON. Without the attributes, a misspelled member would book 0 cents, or give all payments one id.
public sealed record PaymentEvent(
    [property: JsonRequired] string Type,
    [property: JsonRequired] string Payment,
    [property: JsonRequired] string Bill,
    [property: JsonRequired] long Cents,
    string[]? Items);
