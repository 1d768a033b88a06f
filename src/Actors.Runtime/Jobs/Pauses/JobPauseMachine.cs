using Actors.Records;

namespace Actors.Jobs;

/// <summary>Decides the pause of a class of jobs. Each decision replies whether it has changed anything.</summary>
internal static class JobPauseMachine
{
    public static Decision<JobPauseState, bool> Pause(RecordImage<JobPauseState> image, Moment now, string? by, string? reason)
    {
        if (image.Exists) return Decide.Keep<JobPauseState, bool>(false);
        return Decide.Write(new JobPauseState(now.Utc, by, reason), true, [Audit("job-class-paused", reason)]);
    }

    public static Decision<JobPauseState, bool> Resume(RecordImage<JobPauseState> image, string? reason)
    {
        if (!image.Exists) return Decide.Keep<JobPauseState, bool>(false);
        return Decide.Remove<JobPauseState, bool>(true, [Audit("job-class-resumed", reason)]);
    }

    private static RecordEvent Audit(string type, string? reason) => new(type, new JobClassActed(reason));

    private sealed record JobClassActed(string? Reason);
}

/// <summary>The record of a paused class. A class that runs has none.</summary>
/// <param name="Since">When the pause began.</param>
/// <param name="By">The operator's name, or null.</param>
/// <param name="Reason">Why, or null.</param>
internal sealed record JobPauseState(DateTimeOffset Since, string? By, string? Reason)
{
    internal static RecordType<JobPauseState> Type { get; } = new();
}
