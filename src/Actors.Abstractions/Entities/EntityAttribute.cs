using Actors.Commands;

namespace Actors.Entities;

/// <summary>Names an entity type. Entities of <c>[Entity("stock")]</c> have URLs such as <c>/v1/entities/stock/apple</c>.</summary>
/// <param name="type">1 to 100 characters of a-z, 0-9 and '-', beginning with a letter. Do not change it later: stored entities are found
/// by it.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class EntityAttribute(string type) : TargetAttribute(KindOf(type))
{
    /// <summary>The name of the entity type.</summary>
    public string Type { get; } = type;

    /// <summary>
    /// The time to live in seconds, from the entity's creation, or from its last change if <see cref="Sliding"/> is set. 1 to 315,360,000
    /// (ten years). The setting <c>Actors:Entities:Types</c> overrides it. Default: 0, entities never expire.
    /// </summary>
    public double TtlSeconds { get; init; }

    /// <summary>Whether each change restarts the time to live. Reading does not. Default: false.</summary>
    public bool Sliding { get; init; }

    /// <summary>
    /// How long, in seconds, a repeat of a request id gets the stored reply. A later one is executed again, so choose a time longer than
    /// that in which your callers repeat an id. Receipts of sagas' calls, sends, outboxes, subscriptions and schedules have their own
    /// times. 1,800 to 31,536,000 (a year). Default: 0, the setting <c>Actors:Entities:RequestRetention</c> applies, which is 24 h.
    /// </summary>
    public double RequestRetentionSeconds { get; init; }

    /// <summary>
    /// Whether all tenants use the same entities. Default: false, an entity belongs to the tenant that has created it, and other tenants
    /// are refused.
    /// </summary>
    public bool Shared { get; init; }

    /// <summary>The prefix of the kinds of all entities.</summary>
    public const string KindPrefix = "entity/";

    /// <summary>The kind of record that stores entities of a type.</summary>
    public static string KindOf(string type) => KindPrefix + type;
}
