namespace Actors.Faults.Jobs;

/// <summary>The limits of the application's three classes of jobs.</summary>
/// <param name="Slots">The <c>ConcurrencyMax</c> of the class <c>slots</c>.</param>
/// <param name="Rate">The <c>RateLimit</c> of the class <c>rate</c>.</param>
/// <param name="Hold">The permits of each tenant for the class <c>hold</c>.</param>
internal sealed record BacklogLimits(int Slots, int Rate, int Hold)
{
    internal static IReadOnlyList<string> Classes { get; } = ["slots", "rate", "hold"];

    /// <summary>A few hundred jobs are a backlog behind these.</summary>
    internal static BacklogLimits Tight { get; } = new(Slots: 2, Rate: 40, Hold: 1);

    /// <summary>These let 200,000 jobs end in minutes.</summary>
    internal static BacklogLimits Wide { get; } = new(Slots: 20, Rate: 600, Hold: 3);
}
