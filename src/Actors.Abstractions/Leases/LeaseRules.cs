using System.Collections.Immutable;

namespace Actors.Leases;

/// <summary>The limits that locks, leaders, partition groups and sessions share.</summary>
internal static class LeaseRules
{
    /// <summary>The shortest TTL.</summary>
    public static readonly TimeSpan TtlMin = TimeSpan.FromSeconds(1);

    /// <summary>The longest TTL.</summary>
    public static readonly TimeSpan TtlMax = TimeSpan.FromHours(24);

    /// <summary>The default TTL.</summary>
    public static readonly TimeSpan TtlDefault = TimeSpan.FromSeconds(15);

    /// <summary>The maximum length of an owner or a reason, in characters.</summary>
    public const int TextLengthMax = 512;

    /// <summary>The maximum number of metadata entries.</summary>
    public const int MetadataEntriesMax = 16;

    /// <summary>The maximum number of characters in all metadata keys and values together.</summary>
    public const int MetadataLengthMax = 2048;

    /// <summary>Returns the refusal of a TTL, or null if it is valid.</summary>
    public static Refusal? ValidateTtl(TimeSpan ttl) => ValidateSpan("TTL", ttl, TtlMin, TtlMax);

    /// <summary>Returns the refusal of a time span, or null if it is valid.</summary>
    public static Refusal? ValidateSpan(string what, TimeSpan span, TimeSpan min, TimeSpan max) => span >= min && span <= max
        ? null
        : Invalid(FormattableString.Invariant($"The {what} is {span.TotalSeconds} s. Use {min.TotalSeconds} s to {max.TotalSeconds} s."));

    /// <summary>Returns the refusal of metadata, or of labels, which have the same limits; null if it is valid.</summary>
    public static Refusal? ValidateMetadata(ImmutableSortedDictionary<string, string>? metadata, string what = "metadata")
    {
        if (metadata is null) return Invalid($"The {what} is null. Leave it out instead.");
        var length = metadata.Sum(entry => entry.Key.Length + (entry.Value?.Length ?? 0));
        if (metadata.Count > MetadataEntriesMax || length > MetadataLengthMax)
        {
            return Invalid($"The {what} has {metadata.Count} entries with {length} characters in total. "
                + $"Use at most {MetadataEntriesMax} entries with {MetadataLengthMax} characters in total.");
        }

        return metadata
            .Select(entry => ValidateText($"{what} key", entry.Key, 1, MetadataLengthMax)
                ?? ValidateText($"{what} value", entry.Value, 0, MetadataLengthMax))
            .FirstOrDefault(refusal => refusal is not null);
    }

    /// <summary>Returns the refusal of a reason that an action requires, or null if it is valid.</summary>
    internal static Refusal? ValidateReason(string? reason)
        => ValidateText("reason", string.IsNullOrWhiteSpace(reason) ? null : reason, 1, TextLengthMax);

    /// <summary>Returns the refusal of a text, or null if it is valid. The message calls it <paramref name="what"/>.</summary>
    public static Refusal? ValidateText(string what, string? text, int lengthMin, int lengthMax)
    {
        if (text is null || text.Length < lengthMin) return Invalid($"The {what} is missing. Use {lengthMin} to {lengthMax} characters.");
        if (text.Length > lengthMax) return Invalid($"The {what} has {text.Length} characters. Use {lengthMin} to {lengthMax}.");
        for (var i = 0; i < text.Length; i++)
        {
            if (char.IsControl(text[i])) return Invalid($"The {what} contains the control character U+{(int)text[i]:X4}. Remove it.");
            if (!char.IsSurrogate(text[i])) continue;
            if (!char.IsSurrogatePair(text, i)) return Invalid($"The {what} contains a lone surrogate, which is not a character. Remove it.");
            i++;
        }

        return null;
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
