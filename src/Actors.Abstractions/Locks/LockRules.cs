using Actors.Leases;

namespace Actors.Locks;

/// <summary>The limits of lock requests. They are the same for HTTP and .NET callers.</summary>
internal static class LockRules
{
    /// <summary>The longest request id, in characters.</summary>
    public const int RequestIdLengthMax = 200;

    /// <summary>The longest owner scope, in characters.</summary>
    public const int ScopeLengthMax = 200;

    /// <summary>The highest deadlock priority; the lowest is its negative.</summary>
    public const int DeadlockPriorityMax = 1000;

    /// <summary>The longest lock delay.</summary>
    public static readonly TimeSpan LockDelayMax = TimeSpan.FromSeconds(60);

    /// <summary>The shortest maximum hold time.</summary>
    public static readonly TimeSpan MaxHoldMin = TimeSpan.FromSeconds(1);

    /// <summary>The longest maximum hold time.</summary>
    public static readonly TimeSpan MaxHoldMax = TimeSpan.FromDays(365);

    /// <summary>The longest grace period of a revocation.</summary>
    public static readonly TimeSpan RevokeGraceMax = TimeSpan.FromHours(24);

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(AcquireLock command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return ValidateMode(command) ?? ValidateRequestId(command.RequestId)
            ?? LeaseRules.ValidateText("owner", command.Owner, 1, LeaseRules.TextLengthMax)
            ?? LeaseRules.ValidateTtl(command.Ttl) ?? LeaseRules.ValidateMetadata(command.Metadata)
            ?? (command.Session is { } session ? Sessions.SessionRules.ValidateName(session) : null)
            ?? (command.Scope is { } scope ? LeaseRules.ValidateText("scope", scope, 1, ScopeLengthMax) : null)
            ?? ValidateTimes(command);
    }

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(RenewLock command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return ValidateRequestId(command.LeaseId) ?? (command.Ttl is { } ttl ? LeaseRules.ValidateTtl(ttl) : null);
    }

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(ReleaseLock command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return ValidateRequestId(command.LeaseId);
    }

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(BreakLock command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return LeaseRules.ValidateReason(command.Reason);
    }

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(ConvertLock command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return ValidateRequestId(command.LeaseId) ?? (command.Mode is LockMode.Exclusive or LockMode.Shared or LockMode.Upgradeable
            ? null
            : Invalid($"Unknown lock mode '{command.Mode}' for a conversion. Use 'exclusive', 'shared' or 'upgradeable'."));
    }

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(RevokeLock command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return LeaseRules.ValidateReason(command.Reason)
            ?? LeaseRules.ValidateSpan("grace", command.Grace, TimeSpan.Zero, RevokeGraceMax);
    }

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(SetLockPermits command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return ValidatePermits(command.Permits);
    }

    private static Refusal? ValidateMode(AcquireLock command)
    {
        if (command.Mode is < LockMode.Exclusive or > LockMode.Semaphore) return Invalid($"Unknown lock mode '{command.Mode}'. Use 'exclusive', 'shared', 'upgradeable' or 'semaphore'.");
        if (command.Permits is not { } permits) return null;
        return command.Mode == LockMode.Semaphore ? ValidatePermits(permits) : Invalid("Only a semaphore has permits. Omit them, or use the mode 'semaphore'.");
    }

    private static Refusal? ValidatePermits(int permits)
        => permits >= 1 ? null : Invalid($"A semaphore cannot have {permits} permits. Use 1 to {int.MaxValue}.");

    private static Refusal? ValidateTimes(AcquireLock command)
    {
        if (command.DeadlockPriority is < -DeadlockPriorityMax or > DeadlockPriorityMax)
        {
            return Invalid($"The deadlock priority {command.DeadlockPriority} is out of range. Use {-DeadlockPriorityMax} to {DeadlockPriorityMax}.");
        }

        return LeaseRules.ValidateSpan("lock delay", command.LockDelay, TimeSpan.Zero, LockDelayMax)
            ?? (command.MaxHold is { } most ? LeaseRules.ValidateSpan("maximum hold time", most, MaxHoldMin, MaxHoldMax) : null);
    }

    /// <summary>Returns what is wrong with a lock's name, or null.</summary>
    public static Refusal? ValidateName(string? name) => Names.Validate("lock name", name);

    private static Refusal? ValidateRequestId(string? id)
        => LeaseRules.ValidateText("request id", id, 1, RequestIdLengthMax)
            ?? (id!.Contains('/', StringComparison.Ordinal) ? Invalid("The request id contains a '/'. That is not allowed, because the id is part of URLs.") : null);

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
