namespace Actors.RateLimits;

/// <summary>The permits of one rate limit of steps. Its key is the limit's name. Only silos call it.</summary>
[Alias("Actors.RateLimits.IPermitPoolGrain")]
internal interface IPermitPoolGrain : IGrainWithStringKey
{
    /// <summary>Takes back the permits that a silo is done with, and grants it free ones.</summary>
    [Alias("Exchange")]
    Task<PermitGrant> ExchangeAsync(PermitExchange exchange, CancellationToken cancellationToken);
}

/// <summary>What a silo returns and asks for.</summary>
/// <param name="Queue">Identifies the silo's queue.</param>
/// <param name="PerSecond">The limit, as the silo's build declares it.</param>
/// <param name="Wanted">How many calls wait.</param>
/// <param name="Returned">The permits that the silo is done with.</param>
[GenerateSerializer, Immutable, Alias("Actors.RateLimits.PermitExchange")]
internal sealed record PermitExchange(
    [property: Id(0)] Guid Queue,
    [property: Id(1)] int PerSecond,
    [property: Id(2)] int Wanted,
    [property: Id(3)] ReturnedPermit[] Returned);

/// <summary>A permit that a silo is done with.</summary>
/// <param name="Id">The permit.</param>
/// <param name="Rest">How much longer the permit must stay unused.</param>
[GenerateSerializer, Immutable, Alias("Actors.RateLimits.ReturnedPermit")]
internal readonly record struct ReturnedPermit([property: Id(0)] long Id, [property: Id(1)] TimeSpan Rest);

/// <summary>The permits that a silo gets.</summary>
/// <param name="FirstId">The first permit. The others have the following numbers.</param>
/// <param name="Count">How many there are.</param>
/// <param name="Wait">When another one is expected to be free.</param>
[GenerateSerializer, Immutable, Alias("Actors.RateLimits.PermitGrant")]
internal readonly record struct PermitGrant([property: Id(0)] long FirstId, [property: Id(1)] int Count, [property: Id(2)] TimeSpan Wait);
