using System.Collections.Immutable;
using Actors.Leases;

namespace Actors.Leaders;

/// <summary>The limits of roles. The client, the HTTP API and the grain use the same.</summary>
internal static class LeaderRules
{
    /// <summary>The highest priority; the lowest is its negative.</summary>
    public const int PriorityMax = 1000;

    /// <summary>The maximum length of a proclaimed value, in characters.</summary>
    public const int ValueLengthMax = 4096;

    /// <summary>The maximum length of an instance, in characters.</summary>
    public const int InstanceLengthMax = 128;

    /// <summary>The maximum number of seats of a role.</summary>
    public const int SeatsMax = 16;

    /// <summary>The maximum number of sets of preferred labels.</summary>
    public const int PreferredLabelsMax = 16;

    /// <summary>The shortest <see cref="LeaderPolicy.YieldGrace"/>.</summary>
    public static readonly TimeSpan YieldGraceMin = TimeSpan.FromSeconds(1);

    /// <summary>The longest <see cref="LeaderPolicy.YieldGrace"/>.</summary>
    public static readonly TimeSpan YieldGraceMax = TimeSpan.FromHours(1);

    /// <summary>The longest <see cref="LeaderPolicy.MinTenure"/>.</summary>
    public static readonly TimeSpan MinTenureMax = TimeSpan.FromHours(24);

    /// <summary>Returns the refusal of a role name, or null if it is valid.</summary>
    public static Refusal? ValidateRole(string? role) => Names.Validate("role name", role);

    /// <summary>Returns the refusal of a candidate id, or null if it is valid.</summary>
    public static Refusal? ValidateCandidate(string? candidate) => Names.Validate("candidate id", candidate);

    /// <summary>Returns the refusal of a campaign, or null if it is valid.</summary>
    public static Refusal? Validate(Campaign campaign)
    {
        ArgumentNullException.ThrowIfNull(campaign);
        return ValidateCandidate(campaign.Candidate)
            ?? ValidateInstance(campaign.Instance)
            ?? LeaseRules.ValidateTtl(campaign.Ttl)
            ?? (campaign.Priority is < -PriorityMax or > PriorityMax
                ? Invalid($"The priority is {campaign.Priority}. Use {-PriorityMax} to {PriorityMax}.")
                : null)
            ?? ValidateValue(campaign.Value)
            ?? (campaign.Metadata is { } metadata ? LeaseRules.ValidateMetadata(metadata) : null)
            ?? (campaign.Labels is { } labels ? LeaseRules.ValidateMetadata(labels, "set of labels") : null);
    }

    /// <summary>Returns the refusal of a resignation, or null if it is valid.</summary>
    public static Refusal? Validate(Resign resign)
    {
        ArgumentNullException.ThrowIfNull(resign);
        if ((ValidateCandidate(resign.Candidate) ?? ValidateInstance(resign.Instance)) is { } refusal) return refusal;
        if (resign.HandOffTo is null) return null;
        return resign.HandOffTo == resign.Candidate
            ? Invalid($"'{resign.Candidate}' cannot hand over to itself. Name another candidate, or none.")
            : ValidateCandidate(resign.HandOffTo);
    }

    /// <summary>Returns the refusal of a command that ends a term, or null if it is valid.</summary>
    public static Refusal? Validate(BreakTerm command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return LeaseRules.ValidateReason(command.Reason);
    }

    /// <summary>Returns the refusal of a handover, or null if it is valid.</summary>
    public static Refusal? Validate(HandOver command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return LeaseRules.ValidateReason(command.Reason)
            ?? (command.Successor is null ? null : ValidateCandidate(command.Successor));
    }

    /// <summary>Returns the refusal of a proclamation, or null if it is valid.</summary>
    public static Refusal? Validate(Proclaim proclaim)
    {
        ArgumentNullException.ThrowIfNull(proclaim);
        return ValidateCandidate(proclaim.Candidate) ?? ValidateValue(proclaim.Value);
    }

    /// <summary>Returns the refusal of a policy, or null if it is valid.</summary>
    public static Refusal? Validate(LeaderPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        if (policy.Selection is not (LeaderSelection.Fifo or LeaderSelection.Priority or LeaderSelection.Preferred))
        {
            return Invalid("Unknown selection. Use 'fifo', 'priority' or 'preferred'.");
        }

        if ((policy.Selection == LeaderSelection.Preferred) != (policy.PreferredLabels.Length > 0))
        {
            return Invalid("Preferred labels belong to the selection 'preferred'. Set both, or neither.");
        }

        if (policy.Preemption && policy.Selection == LeaderSelection.Fifo)
        {
            return Invalid("Preemption does not work with the selection 'fifo'. Use 'priority' or 'preferred'.");
        }

        if (policy.Seats is < 1 or > SeatsMax) return Invalid($"The number of seats is {policy.Seats}. Use 1 to {SeatsMax}.");
        return LeaseRules.ValidateSpan("yield grace", policy.YieldGrace, YieldGraceMin, YieldGraceMax)
            ?? LeaseRules.ValidateSpan("minimum tenure", policy.MinTenure, TimeSpan.Zero, MinTenureMax)
            ?? ValidatePreferred(policy.PreferredLabels);
    }

    internal static Refusal? ValidateInstance(string? instance)
        => instance is null ? null : LeaseRules.ValidateText("instance", instance, 1, InstanceLengthMax);

    private static Refusal? ValidatePreferred(ImmutableArray<ImmutableSortedDictionary<string, string>> sets)
    {
        if (sets.Length > PreferredLabelsMax) return Invalid($"There are {sets.Length} sets of preferred labels. Use at most {PreferredLabelsMax}.");
        if (sets.Any(labels => labels.IsEmpty)) return Invalid("A set of preferred labels is empty. Give it at least one label.");
        var length = sets.Sum(labels => labels.Sum(label => label.Key.Length + (label.Value?.Length ?? 0)));
        return length > LeaseRules.MetadataLengthMax
            ? Invalid($"The preferred labels have {length} characters in total. Use at most {LeaseRules.MetadataLengthMax}.")
            : sets.Select(labels => LeaseRules.ValidateMetadata(labels, "set of preferred labels")).FirstOrDefault(refusal => refusal is not null);
    }

    private static Refusal? ValidateValue(string? value) => value?.Length > ValueLengthMax
        ? Invalid($"The value has {value.Length} characters. Use at most {ValueLengthMax}.")
        : null;

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
