namespace Actors.RateLimits;

/// <summary>One shard of the buckets of all rate limits. Its key is its number.</summary>
[Alias("Actors.RateLimits.IRateLimitGrain")]
internal interface IRateLimitGrain : IGrainWithStringKey
{
    /// <summary>Decides the requests in their order, and returns a reply for each.</summary>
    [Alias("Take")]
    Task<PermitReply[]> TakeAsync([Immutable] PermitRequest[] requests, CancellationToken cancellationToken);
}

/// <summary>Asks a bucket for permits.</summary>
/// <param name="Bucket">A hash of the limit and the key.</param>
/// <param name="Interval">The nanoseconds in which the bucket regains one permit.</param>
/// <param name="Limit">The permits of a full bucket.</param>
/// <param name="Permits">How many to take. 0 only asks whether one is left.</param>
/// <param name="Name">The limit's name.</param>
[GenerateSerializer, Immutable, Alias("Actors.RateLimits.PermitRequest")]
internal readonly record struct PermitRequest(
    [property: Id(0)] ulong Bucket,
    [property: Id(1)] long Interval,
    [property: Id(2)] int Limit,
    [property: Id(3)] int Permits,
    [property: Id(4)] string? Name = null);

/// <summary>What a shard has decided.</summary>
/// <param name="Outcome">Whether the permits were taken.</param>
/// <param name="Remaining">The permits that are left.</param>
/// <param name="Wait">For a refusal, the nanoseconds until the bucket has the permits.</param>
[GenerateSerializer, Immutable, Alias("Actors.RateLimits.PermitReply")]
internal readonly record struct PermitReply(
    [property: Id(0)] PermitOutcome Outcome, [property: Id(1)] int Remaining = 0, [property: Id(2)] long Wait = 0);

/// <summary>The kinds of replies.</summary>
[GenerateSerializer, Alias("Actors.RateLimits.PermitOutcome")]
internal enum PermitOutcome
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>The permits were taken.</summary>
    Allowed = 1,

    /// <summary>The bucket has too few permits. None was taken.</summary>
    Refused = 2,

    /// <summary>The key has no bucket, and the silo has no room for another one of its limit.</summary>
    NoRoom = 3,
}
