using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Leaders;

/// <summary>Options of roles. Section <c>Actors:Leaders</c>.</summary>
internal sealed class LeaderOptions
{
    /// <summary>
    /// The maximum number of candidates that wait for one role. Further ones are refused with
    /// <see cref="ActorsErrorCode.TooManyCandidates"/>. Candidates use memory on one silo. 1 to 1,000. Default: 1,000.
    /// </summary>
    public int CandidatesMax { get; set; } = 1000;

    /// <summary>
    /// How long a role without a leader keeps its record and its history. Its terms continue to increase after the removal. 1 min to
    /// 365 days. Default: 1 h.
    /// </summary>
    public TimeSpan IdleRetention { get; set; } = TimeSpan.FromHours(1);
}

internal sealed class LeaderOptionsValidator : IValidateOptions<LeaderOptions>
{
    public ValidateOptionsResult Validate(string? name, LeaderOptions options) => new SettingsCheck(LeaderServices.Section)
        .Range(nameof(options.CandidatesMax), options.CandidatesMax, 1, 1000)
        .Range(nameof(options.IdleRetention), options.IdleRetention, TimeSpan.FromMinutes(1), TimeSpan.FromDays(365))
        .Result();
}
