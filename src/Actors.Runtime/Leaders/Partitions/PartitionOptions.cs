using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Leaders.Partitions;

/// <summary>Options of partition groups. Section <c>Actors:Leaders:Partitions</c>.</summary>
internal sealed class PartitionOptions
{
    /// <summary>
    /// How long to wait after members have joined or left before the partitions are rebalanced, for all changes together. Longer values
    /// tolerate slower restarts without moving partitions; shorter ones replace the owner of a lost member's partitions sooner. 0 to 5
    /// min. Default: 3 s.
    /// </summary>
    public TimeSpan RebalanceDelay { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The maximum number of members of a group. Further ones are refused with <see cref="ActorsErrorCode.TooManyMembers"/>. 1 to
    /// 1,000. Default: 256.
    /// </summary>
    public int MembersMax { get; set; } = 256;

    /// <summary>
    /// How long a group without members keeps its record. Its terms continue to increase after the removal. 1 min to 365 days. Default:
    /// 1 h.
    /// </summary>
    public TimeSpan IdleRetention { get; set; } = TimeSpan.FromHours(1);
}

internal sealed class PartitionOptionsValidator : IValidateOptions<PartitionOptions>
{
    public ValidateOptionsResult Validate(string? name, PartitionOptions options) => new SettingsCheck(LeaderServices.PartitionsSection)
        .Range(nameof(options.RebalanceDelay), options.RebalanceDelay, TimeSpan.Zero, TimeSpan.FromMinutes(5))
        .Range(nameof(options.MembersMax), options.MembersMax, 1, 1000)
        .Range(nameof(options.IdleRetention), options.IdleRetention, TimeSpan.FromMinutes(1), TimeSpan.FromDays(365))
        .Result();
}
