using System.Collections.Immutable;

namespace Actors.Feed;

/// <summary>The events about what operators do with what others use, and about tokens. Each is written in the same transaction as the deed.</summary>
internal static class AuditEvents
{
    /// <summary>Stands for all of them where types of events are selected.</summary>
    public const string All = "audit";

    /// <summary>Their types.</summary>
    public static ImmutableArray<string> Types { get; } =
    [
        "event-retried", "event-skipped",
        "job-class-paused", "job-class-resumed",
        "leader-broken", "leader-handover-requested", "leader-policy-set",
        "lock-broken", "lock-permits-set", "lock-revoke-requested",
        "purge-completed",
        "saga-cancelled", "saga-compensation-forced", "saga-defined", "saga-definition-deleted", "saga-paused", "saga-resumed",
        "saga-retried", "saga-signalled", "saga-step-marked-done", "saga-terminated",
        "schedule-created", "schedule-changed", "schedule-deleted", "schedule-paused", "schedule-resumed", "schedule-run-requested",
        "subscription-created", "subscription-changed", "subscription-deleted", "subscription-moved", "subscription-paused", "subscription-resumed",
        "timer-cancelled", "timer-retried",
        "token-created", "token-revoked",
    ];

    /// <summary>Returns the selected types, with all of these in place of <see cref="All"/>.</summary>
    public static ImmutableArray<string> Expand(ImmutableArray<string> types) => types.Contains(All) ? [.. types, .. Types] : types;
}
