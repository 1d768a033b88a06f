using Actors.Entities;
using Actors.Leases;
using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>What a purge may ask for.</summary>
internal static class PurgeRules
{
    internal static bool HasEnded(SagaStatus status) => status is SagaStatus.Completed or SagaStatus.Compensated or SagaStatus.Terminated;

    /// <summary>Whether a saga has ended only after the count that an operator has confirmed. Without a count, none has.</summary>
    internal static bool HasEndedAfter(SagaDescription saga, DateTimeOffset? count) => saga.IsFinal && saga.UpdatedAt > count;

    internal static Refusal? ValidateRequestId(string id) => LeaseRules.ValidateText("request id", id, 1, EntityRules.RequestIdLengthMax);

    /// <summary>Returns what is wrong with the request, or null.</summary>
    internal static Refusal? Validate(PurgeRequest request)
    {
        var wrongReason = request.Reason is null ? null : LeaseRules.ValidateText("reason", request.Reason, 0, SagaRules.ReasonLengthMax);
        if (request.Tag is { } tag) return wrongReason ?? ValidateTag(tag);
        return wrongReason ?? (request.Sagas is { } filter ? Validate(filter) : null);
    }

    private static Refusal? ValidateTag(string tag)
    {
        if (string.IsNullOrWhiteSpace(tag)) return Invalid("The tag is empty. Nothing was changed. Name a tag such as 'tenant:acme'.");

        // Such a tag says what state a record is in, so the records of all tenants have it.
        var isOurs = tag == "$purged" || tag.StartsWith("actors:", StringComparison.Ordinal);
        if (isOurs) return Invalid($"Actors itself sets the tag '{tag}'. Nothing was changed. Name a tag of your own.");
        return SagaRules.ValidateTags([tag]);
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);

    private static Refusal? Validate(ListSagas filter)
    {
        if (filter.Step is not null || filter.IsRetrying || !filter.Statuses.All(HasEnded))
        {
            return new Refusal(
                ActorsErrorCode.SagaNotEnded,
                "The filter asks for sagas that have not ended, and those cannot be purged. Nothing was changed. "
                + "Leave out the step, 'retrying' and these statuses, or end the sagas first.");
        }

        if (filter.Definition is { } name && Names.ValidateType("saga definition", name) is { } wrongName) return wrongName;
        if (filter.Tag is { } tag && SagaRules.ValidateTags([tag]) is { } wrongTag) return wrongTag;
        var isEmpty = filter is { Definition: null, Tag: null, Prefix: "", Code: null, StartedFrom: null, StartedBefore: null };
        if (!isEmpty) return null;
        return new Refusal(
            ActorsErrorCode.InvalidRequest,
            "The filter would purge all sagas. Nothing was changed. Name a tag, a definition, a prefix, a code or a time.");
    }
}
