namespace Actors;

/// <summary>
/// Declares a former name of a member, of an enum value, or of the record of a command or an event. What was stored or is sent under that
/// name is read as if it had the current one.
/// </summary>
/// <remarks>
/// Declarations have no effect inside a member that has its own JSON converter, so that converter must read the earlier forms. A caller
/// with an older build cannot read a renamed member of a reply, so keep such a name with <c>[JsonPropertyName]</c>.
/// </remarks>
/// <example>
/// <code>
/// public sealed record Pay([WasNamed("total")] decimal Amount);
/// </code>
/// </example>
/// <param name="name">The former name, as in C# or as in JSON.</param>
[AttributeUsage(
    AttributeTargets.Property | AttributeTargets.Parameter | AttributeTargets.Field | AttributeTargets.Class | AttributeTargets.Struct,
    AllowMultiple = true,
    Inherited = false)]
public sealed class WasNamedAttribute(string name) : Attribute
{
    /// <summary>The former name.</summary>
    public string Name { get; } = name;
}
