using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Actors.Subscriptions;

/// <summary>Where silos deliver the events of a subscription: to a webhook, as commands, to sagas, or to consumers that ask for them. Exactly one is set.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.Destination")]
public sealed record Destination
{
    /// <summary>The address to which each event is posted, such as "https://example.com/events".</summary>
    /// <remarks>
    /// The header <c>Idempotency-Key</c> has the id of the event, or a hash for a batch of several events. After five outages or timeouts
    /// in a row, each silo sends one retry every 10 s until the webhook responds. New events are still sent.
    /// </remarks>
    [Id(0)]
    public string? Webhook { get; init; }

    /// <summary>The command that each event becomes.</summary>
    /// <remarks>
    /// Members of the event that the command does not declare are ignored. But if an object has such a member and also lacks a declared
    /// member, it looks renamed, and the attempt fails.
    /// </remarks>
    [Id(1)]
    public CommandDestination? Command { get; init; }

    /// <summary>
    /// How often an event is tried before it is a dead letter, 1 to 100. Attempts that fail because the destination is unavailable do not count.
    /// Default: 10.
    /// </summary>
    [Id(2)]
    public int Attempts { get; init; } = 10;

    /// <summary>How long one attempt may take, 100 ms to 1 h. Default: 1 min.</summary>
    [Id(3)]
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Whether consumers ask for the events, and acknowledge each.</summary>
    [Id(4)]
    public bool IsPulled { get; init; }

    /// <summary>The definition of the saga that each event starts. The event's key is the saga's id, and its data the input.</summary>
    /// <remarks>
    /// A second event with the same key fails. If a caller, a handler or a schedule has already started the saga with the same input, the
    /// subscription emits <c>event-refused</c>, and continues.
    /// </remarks>
    [Id(5)]
    public string? Saga { get; init; }

    /// <summary>
    /// With <see cref="Saga"/>: the event does not start the saga, but is the signal with this name, and its data the payload. If the saga does not
    /// exist, the attempt fails. If it refuses the signal, the event is not retried, and the subscription gets a warning.
    /// </summary>
    [Id(6)]
    public string? Signal { get; init; }

    /// <summary>With <see cref="Webhook"/>: posts arrays of events. Default: null, each event alone.</summary>
    [Id(7)]
    public BatchLimits? Batch { get; init; }

    /// <summary>
    /// With <see cref="Webhook"/>: up to 20 more headers, such as "Authorization". Their values are secrets. Default: none.
    /// </summary>
    [Id(8), Secret]
    public ImmutableDictionary<string, string>? Headers { get; init; }

    /// <summary>How many deliveries each silo has in flight at most, 1 to 256. Default: null, 256 for all silos together.</summary>
    [Id(9)]
    public int? ConcurrencyMax { get; init; }

    /// <summary>
    /// Gives the webhook a signing key that no earlier subscription of its name had. Null: the key depends on the name alone.
    /// It is stored with the subscription, because it outlasts a change of the destination.
    /// </summary>
    [Id(10), JsonIgnore]
    internal string? KeySalt { get; init; }

    /// <summary>Whether both deliver in the same way.</summary>
    public bool Equals(Destination? other)
        => other is not null && Values() == other.Values() && WebhookHeaders.AreEqual(Headers, other.Headers);

    /// <inheritdoc/>
    public override int GetHashCode() => Values().GetHashCode();

    private (string?, CommandDestination?, int, TimeSpan, bool, string?, string?, BatchLimits?, int?) Values()
        => (Webhook, Command, Attempts, Timeout, IsPulled, Saga, Signal, Batch, ConcurrencyMax);
}

/// <summary>Limits the events that are handled together.</summary>
/// <param name="Max">The maximum number of events, 1 to 1,000.</param>
/// <param name="Within">How long an event waits for others, 0 to 1 h from its commit.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.BatchLimits")]
public sealed record BatchLimits([property: Id(0)] int Max, [property: Id(1)] TimeSpan Within);

/// <summary>A command to an entity, sent once for each event.</summary>
/// <param name="Type">The entity type, such as "counter".</param>
/// <param name="Name">The command's name, such as "add".</param>
/// <param name="Id">The entity's id. Null: the key of the event.</param>
/// <param name="Body">The command as JSON text, the same for each event. Null: the event's data.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.CommandDestination")]
public sealed record CommandDestination(
    [property: Id(0)] string Type, [property: Id(1)] string Name, [property: Id(2)] string? Id = null, [property: Id(3)] string? Body = null);
