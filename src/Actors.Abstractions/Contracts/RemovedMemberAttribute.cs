namespace Actors;

/// <summary>Declares that a type no longer has a member. A stored value of it is ignored, and is dropped by the next write.</summary>
/// <remarks>Computed properties are stored too, unless they have <c>[JsonIgnore]</c>. So declare their removal as well.</remarks>
/// <example>
/// <code>
/// [RemovedMember("fax")]
/// public sealed record Contact(string Mail);
/// </code>
/// </example>
/// <param name="name">The member's name, as in C# or as in JSON.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RemovedMemberAttribute(string name) : Attribute
{
    /// <summary>The member's name.</summary>
    public string Name { get; } = name;
}
