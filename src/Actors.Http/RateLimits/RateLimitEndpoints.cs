using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.RateLimits;

/// <summary>Rate limits over HTTP.</summary>
internal static class RateLimitEndpoints
{
    internal static void MapRateLimits(this IEndpointRouteBuilder v1)
        => v1.MapPost("/rate-limits/{name}/permits", AcquireAsync).WithName("AcquirePermits").WithTags("Rate limits")
            .WithSummary("Takes permits from the bucket of a key. If it has too few, the response is 429 with Retry-After.")
            .ProducesProblems(ActorsErrorCode.RateLimited);

    private static async Task<Ok<RemainingPermitsBody>> AcquireAsync(
        ActorsClient actors, string name, Body<AcquirePermitsBody> body, CancellationToken cancellationToken)
    {
        var request = body.Value;
        var limit = ReadLimit(name, request);
        if (limit.FindPermitsFault(request.Permits) is { } fault) throw RequestHeaders.Refuse(fault);

        var decision = await actors.RateLimits.AcquireAsync(limit, request.Key, request.Permits, cancellationToken).ConfigureAwait(false);
        if (decision.IsAllowed) return TypedResults.Ok(new RemainingPermitsBody(decision.Remaining));

        var seconds = (long)Math.Ceiling(decision.RetryAfter.TotalSeconds);
        var refusal = decision.Failure ?? new Refusal(ActorsErrorCode.RateLimited, $"Too few permits are left. Retry in {seconds} s.")
            .With("remaining", decision.Remaining)
            .With("retryAfterMilliseconds", (long)Math.Ceiling(decision.RetryAfter.TotalMilliseconds));
        throw new RefusedException(refusal.With("retryAfterSeconds", seconds));
    }

    private static RateLimit ReadLimit(string name, AcquirePermitsBody request)
    {
        if (Names.Validate("rate limit name", name) is { } wrong) throw new RefusedException(wrong);
        if (RateLimit.FindLimitFault(request.Limit) is { } fault) throw RequestHeaders.Refuse(fault);

        var period = Seconds.Read("periodSeconds", request.PeriodSeconds, RateLimitRules.PeriodMin, RateLimitRules.PeriodMax);

        // The caller gets 503, and chooses for itself, as it must if it cannot reach this process.
        return new RateLimit(name, request.Limit, period) { AllowWhenUnavailable = false };
    }

    /// <summary>A request for permits. Requests with the same name, key, limit and period share a bucket.</summary>
    /// <param name="Key">Whose bucket it is: any text, such as a user's id.</param>
    /// <param name="Limit">The permits in each period, and the most that a key can take at once. 1 to 1,000,000.</param>
    /// <param name="PeriodSeconds">The time in which an empty bucket fills. 0.1 to 86,400.</param>
    /// <param name="Permits">How many to take. 0 only asks whether one is left. Default: 1.</param>
    internal sealed record AcquirePermitsBody(string Key, int Limit, double PeriodSeconds, int Permits = 1);

    /// <summary>The permits were taken.</summary>
    /// <param name="Remaining">The permits that the key has left.</param>
    internal sealed record RemainingPermitsBody(int Remaining);
}
