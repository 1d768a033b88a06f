using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Leases;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Locks;

/// <summary>The stored state of a lock. Processes keep their places in the queue by tickets, and claims by rows.</summary>
internal sealed record LockState
{
    /// <summary>How many ended leases are stored. Few, because every acquire writes them; the activation remembers many more.</summary>
    internal const int HistoryMax = 4;

    /// <summary>The status of a lock that claims hold, and none waits for.</summary>
    internal const string ClaimedStatus = "claimed";

    /// <summary>The status of a lock that claims may wait for.</summary>
    internal const string QueuedStatus = "queued";

    // Only claims have facets: a status that changed with every grant to a process would make a busy lock update an index.
    internal static RecordType<LockState> Type { get; } = new()
    {
        Facets = state => state.HasClaims ? new Facets(state.Queue is null ? ClaimedStatus : QueuedStatus, []) : Facets.None,
        LatestFormat = 4,
        UpgradeJson = LegacyLocks.Upgrade,
        FindBreach = FindBreach,
        LongestLease = state => LeaseMachine.LongestTtl(state.Holders),
    };

    /// <summary>The token of the last grant. A new record starts with its slot's floor, so that tokens rise over deletion.</summary>
    public required long LastToken { get; init; }

    /// <summary>The present leases, in the order in which they were granted. <c>actors.check_fence</c> reads the tokens from here.</summary>
    public ImmutableArray<LockLease> Holders { get; init; } = [];

    /// <summary>The number of permits when the lock is used as a semaphore; the last number that was set.</summary>
    public int? Permits { get; init; }

    /// <summary>The delay after a lost lease. It stays here after it has passed, until the next grant.</summary>
    public LockDelayState? Delay { get; init; }

    /// <summary>The last grants that have ended, latest first.</summary>
    public ImmutableArray<EndedLease> History { get; init; } = [];

    /// <summary>Null if no claim waits.</summary>
    public ClaimQueueMark? Queue { get; init; }

    /// <summary>Keeps release 0.4.0 from expiring a claim's lease, or dropping the mark. It must be the row's first member.</summary>
    [JsonPropertyOrder(-1)]
    public int? Format => HasClaims ? 4 : null;

    internal bool HasClaims => Queue is not null || Holders.Any(lease => lease.IsClaim);

    internal LockLease? FindClaim(string id) => Holders.FirstOrDefault(lease => lease.IsClaim && lease.Id == id);

    private static string? FindBreach(Transition<LockState> change)
    {
        if (change.After.State is not { } next) return null;
        var rules = LeaseInvariants.Of(change, change.Before.State?.LastToken, next.LastToken);

        // Only at a grant: permits can be lowered below the holders, and a lock of 0.1.0 can have several exclusive ones.
        // A claim that gets a new token after a restore is no new holder.
        var isGrant = rules.Last > rules.Issued
            && next.Holders.Any(lease => lease.Token > rules.Issued && change.Before.State?.FindClaim(lease.Id) is null);
        if (isGrant && !next.HoldersFit()) return "a lock is granted beside a holder that excludes it";
        return rules.OfHolders(change.Before.State?.Holders ?? [], next.Holders, next.IsEndedByTime);
    }

    private bool IsEndedByTime(Lease lease)
        => lease is LockLease { Session: null } && History.Any(ended => ended.FencingToken == lease.Token && ended.How == LockEnd.Expired);

    private bool HoldersFit()
    {
        if (Holders.Length <= 1) return true;
        if (Holders.All(lease => lease.Mode == LockMode.Semaphore)) return Holders.Length <= Permits;
        return Holders.RemoveAll(lease => lease.Mode == LockMode.Shared) is [] or [{ Mode: LockMode.Upgradeable }];
    }
}

/// <summary>Says that claims may wait for a lock. Claims.md explains why it is removed in two steps.</summary>
internal enum ClaimQueueMark
{
    Unknown = 0,

    Open = 1,

    /// <summary>The queue seems empty. The mark is removed if a listing that begins now confirms that.</summary>
    Closing = 2,
}

/// <summary>A lease that has not ended. It ends with its own TTL, with its session, or when its claim is withdrawn.</summary>
internal sealed record LockLease : Lease
{
    public LockMode Mode { get; init; } = LockMode.Exclusive;

    /// <summary>The TTL of the request. Renewals without a TTL use it again.</summary>
    public TimeSpan AskedTtl { get; init; }

    /// <summary>The token before the last upgrade, to recognize a repeat of that upgrade.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long UpgradedFrom { get; init; }

    /// <summary>The session; null if the lease has a TTL of its own. Otherwise <see cref="Lease.Ttl"/> is the session's TTL.</summary>
    public string? Session { get; init; }

    /// <summary>The session's token, which distinguishes it from earlier sessions with the same id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SessionToken { get; init; }

    public string? Scope { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DeadlockPriority { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public TimeSpan LockDelay { get; init; }

    public TimeSpan? MaxHold { get; init; }

    /// <summary>The revocation of the lease; null if it is not revoked.</summary>
    public LockRevocation? Revocation { get; init; }

    /// <summary>For a lease of a session: whether the session was notified, durably, that the lease is lost.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLossNotified { get; init; }

    /// <summary>When this activation knew of that notification. Zero after a load, which is the moment of the read.</summary>
    [JsonIgnore]
    public TimeSpan LossNotifiedAt { get; init; }

    /// <summary>For the lease of a claim: its <see cref="LockClaim.Since"/>. The owner is then the claimant's kind and key.</summary>
    public DateTimeOffset? ClaimedAt { get; init; }

    /// <summary>For the lease of a claim: whether the claimant has acknowledged this token, and the claim's row is deleted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsGrantNotified { get; init; }

    internal bool IsClaim => ClaimedAt is not null;

    internal bool HasOwnTtl => Session is null && !IsClaim;
}

/// <summary>A lease that has ended: an entry of a lock's history, and the data of the events about it.</summary>
internal sealed record EndedLease
{
    public required string LeaseId { get; init; }

    public required string Owner { get; init; }

    public required long FencingToken { get; init; }

    public required DateTimeOffset AcquiredAt { get; init; }

    public required DateTimeOffset EndedAt { get; init; }

    public required LockEnd How { get; init; }

    public required LockMode Mode { get; init; }

    public string? Reason { get; init; }

    /// <summary>The session that the lease belonged to, which has to be notified.</summary>
    [JsonIgnore]
    public string? Session { get; init; }
}

/// <summary>After a lost lease, only the lease's owner can acquire the lock for a while.</summary>
internal sealed record LockDelayState(string Owner, TimeSpan Length)
{
    /// <summary>When the delay began, by the activation's monotonic time. Zero after a load, so a failover can only lengthen it.</summary>
    [JsonIgnore]
    public TimeSpan Since { get; init; }
}
