using System.Collections.Immutable;
using Actors.Commands;
using Actors.Leases;

namespace Actors.Entities;

/// <summary>What entities and their commands may have. One place, so that .NET and HTTP callers get the same refusals.</summary>
internal static class EntityRules
{
    /// <summary>The shortest time to live.</summary>
    public static readonly TimeSpan TtlMin = TimeSpan.FromSeconds(1);

    /// <summary>The longest time to live: ten years.</summary>
    public static readonly TimeSpan TtlMax = TimeSpan.FromDays(3650);

    /// <summary>The shortest time that a receipt is kept.</summary>
    public static readonly TimeSpan RetentionMin = TimeSpan.FromMinutes(1);

    /// <summary>The shortest retention that a type can declare. It outlasts the repeats of any client, whatever its settings.</summary>
    internal static readonly TimeSpan TypeRetentionMin = TimeSpan.FromMinutes(30);

    /// <summary>The longest time that a receipt is kept.</summary>
    public static readonly TimeSpan RetentionMax = TimeSpan.FromDays(365);

    /// <summary>The maximum number of tags of an entity.</summary>
    public const int TagsMax = 32;

    /// <summary>The longest tag, in characters.</summary>
    public const int TagLengthMax = 200;

    /// <summary>The longest request id, in characters.</summary>
    public const int RequestIdLengthMax = 512;

    /// <summary>Returns what is wrong with the call, or null. The command itself is not checked.</summary>
    public static Refusal? Validate(CommandCall call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return ValidateRequestId(call.RequestId) ?? ValidateRequestId(call.Undoes) ?? ValidateRetention(call.ReceiptRetention)
            ?? ValidateFence(call.Fence) ?? (call.Undoes is null ? ValidateVersion(call.IfVersion) : ValidateUndo(call));
    }

    /// <summary>Returns what is wrong with a time to live in seconds, or null.</summary>
    public static Refusal? ValidateTtl(double seconds) => seconds >= TtlMin.TotalSeconds && seconds <= TtlMax.TotalSeconds
        ? null
        : Invalid(FormattableString.Invariant($"The time to live is {seconds} s. Use {TtlMin.TotalSeconds} to {TtlMax.TotalSeconds} s."));

    /// <summary>Returns what is wrong with the tags, or null.</summary>
    public static Refusal? ValidateTags(ImmutableArray<string> tags) => tags.IsDefault || tags.Length > TagsMax
        ? Invalid($"An entity can have at most {TagsMax} tags.")
        : tags.Select(tag => LeaseRules.ValidateText("tag", tag, 1, TagLengthMax)).FirstOrDefault(refusal => refusal is not null);

    private static Refusal? ValidateRequestId(string? id) => id is null ? null : LeaseRules.ValidateText("request id", id, 1, RequestIdLengthMax);

    private static Refusal? ValidateRetention(TimeSpan? retention) => retention is { } kept && (kept < RetentionMin || kept > RetentionMax)
        ? Invalid($"The receipt retention is {kept}. Use {RetentionMin.TotalMinutes} min to {RetentionMax.TotalDays} days.")
        : null;

    private static Refusal? ValidateFence(Fence? fence) => fence switch
    {
        null => null,
        { Token: < 1 } => Invalid($"The fencing token is {fence.Token}. Use 1 or more."),
        { Name.Length: 0 } => null,
        _ => Names.Validate("fence name", fence.Name) is { } wrong ? Invalid(wrong.Detail) : null,
    };

    private static Refusal? ValidateVersion(long? version) => version < 0 ? Invalid($"The version is {version}. Use 0 or more.") : null;

    private static Refusal? ValidateUndo(CommandCall call)
    {
        if (call.Fence is not null) return Invalid("An undo cannot have a fencing token. Any caller may undo a request.");
        return call.RequestId is null || call.RequestId == call.Undoes
            ? Invalid("An undo needs its own request id, which differs from the id of the request that it undoes.")
            : null;
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
