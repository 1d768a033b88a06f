using Actors.Upgrades;

namespace Actors;

/// <summary>The rule by which a record belongs to a tenant. Actors.Runtime/Records/README.md says where it is applied.</summary>
internal static class Tenants
{
    /// <summary>The name of the context's value that is the tenant.</summary>
    internal const string Name = "tenant";

    internal const string TagPrefix = Name + ":";

    /// <summary>The tenant of code inside <c>SetTenant(null)</c>. It owns nothing, so every record with an owner is closed to it.</summary>
    internal const string Nobody = "";

    /// <summary>It is the same for every record and owner, so it reveals neither.</summary>
    internal static Refusal OtherTenant { get; } = new(
        ActorsErrorCode.OtherTenant,
        "This id belongs to another tenant. Nothing was read or changed. Use ids that no two tenants can choose, such as "
        + "'{tenant}-{number}' or a GUID. If tenants are meant to share it, declare your entity type with [Entity(Shared = true)]. "
        + "Create a shared counter, document, saga, job or schedule inside ActorsContext.Leave(). "
        + "Code inside SetTenant(null) reaches no tenant's records.");

    /// <summary>The <see cref="ActorsContext.Caller"/> of the running code.</summary>
    internal static string? Current => ActorsContext.Current.Caller;

    /// <summary>Whether a record is closed to a caller. A null owner is open to all, and a null caller is unrestricted.</summary>
    internal static bool IsForeign(string? owner, string? caller) => owner is not null && caller is not null && owner != caller;

    /// <summary>Whether a caller's list has a saga or a schedule: its own, or one without an owner that has the caller's tag.</summary>
    internal static bool Lists(string? caller, string? owner, IEnumerable<string> tags)
        => caller is null || (owner is null ? tags.Contains(TagOf(caller)) : owner == caller);

    /// <summary>Returns the tag that all work in a caller's list has, or null if the list need not be limited to one.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="listedTag">The tag that the caller asks for, or null.</param>
    internal static string? ViewerOf(string? caller, string? listedTag)
        => caller is null || LegacyTenants.IsTagOf(caller, listedTag) ? null : TagOf(caller);

    /// <summary>Whether an id can name a tenant. Its records are found by its tag.</summary>
    internal static bool IsValid(string tenant) => !string.IsNullOrWhiteSpace(tenant) && Names.IsTag(TagOf(tenant));

    internal static string TagOf(string tenant) => TagPrefix + tenant;

    /// <summary>Returns the tenant that a tag names, or null.</summary>
    internal static string? OfTag(string tag) => tag.StartsWith(TagPrefix, StringComparison.Ordinal) ? tag[TagPrefix.Length..] : null;

    /// <summary>Whether the name of a context's value suggests that it is the tenant, or describes it.</summary>
    internal static bool IsMentionedIn(string name) => name.Contains(Name, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns why the running code cannot use something that covers all tenants, or null if it is unrestricted.</summary>
    /// <param name="what">The subject of the message, such as "The feed".</param>
    internal static Refusal? RefuseUseOf(string what) => Current is null ? null : new Refusal(
        ActorsErrorCode.OtherTenant,
        $"{what} covers all tenants, but this call is inside ActorsContext.SetTenant. Nothing was read or changed. "
        + "Make the call, and serve the requests of operators, inside ActorsContext.Leave().");
}
