using System.Text.Json.Nodes;

namespace Actors;

/// <summary>
/// A type that converts the JSON of its earlier forms. Use it for changes that <see cref="WasNamedAttribute"/> and
/// <see cref="RemovedMemberAttribute"/> cannot declare.
/// </summary>
/// <remarks>
/// A request that is repeated in its new form has no second effect, but can get <c>request-id-reused</c> instead of the stored reply.
/// </remarks>
/// <example>
/// <code>
/// public sealed record Price(long Cents) : IUpgradable
/// {
///     public static void Upgrade(JsonObject stored)
///     {
///         if (stored.Remove("euros", out var euros)) stored["cents"] = (long)((decimal)euros! * 100);
///     }
/// }
/// </code>
/// </example>
public interface IUpgradable
{
    /// <summary>
    /// Changes an object before it is read, and before former names are replaced. It also gets objects that have the current form, and
    /// must leave those as they are. It must have no side effects. If it throws, the value counts as unreadable.
    /// </summary>
    /// <param name="stored">The object. Its members are named in camel case, and secrets have their values.</param>
    static abstract void Upgrade(JsonObject stored);
}
