using Actors.Hosting;

namespace Actors.Leaders;

/// <summary>Options of a leader service.</summary>
public sealed class LeaderServiceOptions
{
    /// <summary>The candidate id of this process. Default: the machine name, the process id and a random part.</summary>
    public string Candidate { get; set; } = $"{Environment.MachineName}-{Environment.ProcessId}-{Guid.NewGuid():N}";

    /// <summary>
    /// TTL, stop allowance, priority, labels, value and metadata of the campaign. Default: those of <see cref="CampaignOptions"/>.
    /// </summary>
    public CampaignOptions Campaign { get; set; } = new();

    /// <summary>The delay before campaigning again after a term or a failure. 0 to 1 h. Default: 1 s.</summary>
    public TimeSpan Pause { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// What to do if the term is lost while the service is still running. <see cref="OverrunAction.FailFast"/> ends the process, so
    /// that two leaders do not keep working at the same time. Default: <see cref="OverrunAction.Log"/>.
    /// </summary>
    public OverrunAction OnOverrun { get; set; } = OverrunAction.Log;

    /// <summary>
    /// Ends the process for <see cref="OverrunAction.FailFast"/>. The argument is the reason. Default: writes the reason to standard
    /// error, and exits at once with code 3. No service is stopped, and no handler of <see cref="AppDomain.ProcessExit"/> runs.
    /// </summary>
    public Action<string> FailFast { get; set; } = ProcessEnd.Now;
}

/// <summary>What to do if a term is lost while the service is still running, when another leader may already exist.</summary>
public enum OverrunAction
{
    /// <summary>Log an error and wait for the service to end.</summary>
    Log = 0,

    /// <summary>Log an error and end the process immediately.</summary>
    FailFast = 1,
}
