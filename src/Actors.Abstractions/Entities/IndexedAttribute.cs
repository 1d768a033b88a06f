using System.Collections.Immutable;

namespace Actors.Entities;

/// <summary>
/// Declares an index of an entity class. A query can then ask for equal values of its first members, and for a range and the order of
/// the next one. A class can have 8 indexes.
/// </summary>
/// <example>
/// <code>
/// [Entity("order")]
/// [Indexed(nameof(OrderState.Customer), nameof(OrderState.PlacedAt))]
/// public sealed class Order : Entity&lt;OrderState&gt;
/// </code>
/// </example>
/// <param name="members">1 to 4 members of the state. A member of a nested record is written as "Address.City".</param>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
public sealed class IndexedAttribute(params string[] members) : Attribute
{
    /// <summary>The members of the state, in the order of the index.</summary>
    public ImmutableArray<string> Members { get; } = [.. members ?? []];

    /// <summary>
    /// Change it to build the index again. That is needed if stored states now give other values, because a computed member, a default
    /// value or an upgrade function has changed. Default: 0.
    /// </summary>
    /// <remarks>
    /// If a member is renamed or gets another kind of type, or the values of its enum change, the index is built again without this.
    /// </remarks>
    public int Version { get; init; }
}
