using System.Collections.Immutable;
using System.ComponentModel;

namespace Actors.Leases;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LeaseAliases
{
    extension(LeaseRules)
    {
        [Obsolete("Use ValidateTtl."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseTtl(TimeSpan ttl) => LeaseRules.ValidateTtl(ttl);

        [Obsolete("Use ValidateMetadata."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseMetadata(ImmutableSortedDictionary<string, string>? metadata)
            => LeaseRules.ValidateOwnerMetadata(metadata);

        [Obsolete("Use ValidateText."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseText(string what, string? text, int lengthMin, int lengthMax)
            => LeaseRules.ValidateText(what, text, lengthMin, lengthMax);
    }
}
