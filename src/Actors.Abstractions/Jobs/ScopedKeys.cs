using System.Security.Cryptography;
using System.Text;

namespace Actors.Jobs;

/// <summary>Makes the id under which a tenant's job with a key is stored, such as "remind-7~tenant:acme".</summary>
/// <remarks>The tenant comes last, so that lists and rights find the job by a prefix of its key.</remarks>
internal static class ScopedKeys
{
    private const string Marker = "~" + Tenants.TagPrefix;

    /// <summary>A key that leaves no room for the tenant is replaced by its hash. A caller without a tenant has the bare key.</summary>
    internal static string IdOf(string key, string tenant)
    {
        if (tenant == Tenants.Nobody) return key;

        var id = PrefixOf(key) + tenant;
        if (Encoding.UTF8.GetByteCount(id) <= KeyRules.KeyBytesMax) return id;
        return PrefixOf(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))) + tenant;
    }

    /// <summary>Returns how the ids of all tenants' jobs with this key begin.</summary>
    internal static string PrefixOf(string key) => key + Marker;

    internal static bool IsScoped(string id) => id.Contains(Marker, StringComparison.Ordinal);

    /// <summary>Returns an id without its tenant.</summary>
    internal static string KeyOf(string id) => id.Split(Marker, 2)[0];

    /// <summary>Returns why a new job cannot have this id or key, or null.</summary>
    internal static Refusal? Validate(string id) => IsScoped(id)
        ? new Refusal(ActorsErrorCode.InvalidKey, $"The id or key of a new job cannot contain '{Marker}'. Actors adds the tenant itself.")
        : null;
}
