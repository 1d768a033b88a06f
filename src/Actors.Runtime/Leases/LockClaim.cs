using System.Collections.Immutable;

namespace Actors.Leases;

/// <summary>
/// The request of a record, such as a saga, for a lock. It waits as a row, and its lease has no TTL: it lasts until the claimant releases
/// it, or an operator breaks it. The claimant stores the claim before it sends it, and sends it unchanged.
/// </summary>
/// <param name="Lock">The lock's name.</param>
/// <param name="Id">Tells the claim from all others, and is the id of its lease. At most 64 letters, digits, '-' and '_'.</param>
/// <param name="Kind">The kind of the claimant's record. Its grain is an <see cref="IClaimantGrain"/>.</param>
/// <param name="Key">The key of that record.</param>
/// <param name="Since">When the claimant began to wait, by the database's clock. That is its place in the queue.</param>
/// <param name="Permits">The size of the semaphore; null for an exclusive lock.</param>
[GenerateSerializer, Immutable, Alias("Actors.Leases.LockClaim")]
internal sealed record LockClaim(
    [property: Id(0)] string Lock,
    [property: Id(1)] string Id,
    [property: Id(2)] string Kind,
    [property: Id(3)] string Key,
    [property: Id(4)] DateTimeOffset Since,
    [property: Id(5)] int? Permits);

/// <summary>A lock, as claimants see it. Every call can be repeated, and is answered after its commit.</summary>
[Alias("Actors.Leases.IClaimedLockGrain")]
internal interface IClaimedLockGrain : IGrainWithStringKey
{
    /// <summary>Grants the lock, or adds the claim to its queue. A repeat tells what has become of the claim, and writes nothing.</summary>
    [Alias("Claim")]
    Task<ClaimReply> ClaimAsync(LockClaim claim, CancellationToken cancellationToken);

    /// <summary>Ends the claim, whether it holds the lock, waits, or is unknown.</summary>
    [Alias("Withdraw")]
    Task WithdrawAsync(LockClaim claim, CancellationToken cancellationToken);

    /// <summary>Returns the claims that hold the lock if one of them must end before another claim is granted, and else none.</summary>
    [Alias("FindBlockers")]
    Task<ImmutableArray<ClaimHolder>> FindBlockersAsync(CancellationToken cancellationToken);
}

/// <summary>A record that claims locks. Every call can be repeated, and is answered after its commit.</summary>
[Alias("Actors.Leases.IClaimantGrain")]
internal interface IClaimantGrain : IGrainWithStringKey
{
    /// <summary>
    /// The lock has news for the claim, so the claimant sends it again. Returns false if the claimant no longer has the claim, and never
    /// will: the lock then ends it.
    /// </summary>
    [Alias("Notify")]
    Task<bool> NotifyAsync(string claimId, CancellationToken cancellationToken);

    /// <summary>
    /// An operator breaks the lock. Returns null when the claimant begins nothing more under the claim, or else why it cannot stop.
    /// </summary>
    [Alias("Lose")]
    Task<Refusal?> LoseAsync(string claimId, string reason, CancellationToken cancellationToken);
}

/// <summary>A claim that holds a lock, with the kind and the key of its claimant.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leases.ClaimHolder")]
internal sealed record ClaimHolder([property: Id(0)] string Id, [property: Id(1)] string Kind, [property: Id(2)] string Key);

/// <summary>The answer to a claim. The cases are closed.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leases.ClaimReply")]
internal abstract record ClaimReply
{
    private ClaimReply()
    {
    }

    /// <summary>The claim holds the lock.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Leases.ClaimReply.Granted")]
    internal sealed record Granted([property: Id(0)] long FencingToken) : ClaimReply
    {
        /// <summary>The size that the semaphore has, if the claim has asked for another; otherwise null.</summary>
        [Id(1)]
        public int? OtherPermits { get; init; }
    }

    /// <summary>The claim is in the queue. The lock notifies the claimant when that changes.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Leases.ClaimReply.Waiting")]
    internal sealed record Waiting : ClaimReply;

    /// <summary>The claim neither holds the lock nor waits.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Leases.ClaimReply.Refused")]
    internal sealed record Refused([property: Id(0)] Refusal Refusal) : ClaimReply;
}
