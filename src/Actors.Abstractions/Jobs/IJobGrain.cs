using Actors.Calls;
using Actors.Records;

namespace Actors.Jobs;

/// <summary>Takes the commands for all jobs. It has no state: a job is only its row. Every call can be repeated.</summary>
[Alias("Actors.Jobs.IJobGrain")]
internal interface IJobGrain : IGrainWithStringKey
{
    /// <summary>Executes a command. Returns when its change is durable.</summary>
    [Alias("Execute")]
    Task<JobReply> ExecuteAsync(JobCommand command, CancellationToken cancellationToken);

    /// <summary>Executes a command that waits for up to <see cref="ObserveRecord.Wait"/>.</summary>
    [Alias("Poll"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<JobReply> PollAsync(JobCommand command, CancellationToken cancellationToken);

    /// <summary>Returns the shortest retention that a silo declares for a class, or the shortest possible one if no silo tells.</summary>
    [Alias("FindRetention")]
    Task<TimeSpan> FindRetentionAsync(string name, CancellationToken cancellationToken);
}

internal static class JobGrains
{
    /// <summary>Returns the worker of the caller's silo or gateway.</summary>
    internal static IJobGrain GetJobs(this IGrainFactory grains) => grains.GetGrain<IJobGrain>("0");
}

/// <summary>The reply to a <see cref="JobCommand"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.JobReply")]
internal sealed record JobReply
{
    /// <summary>Why the command was refused, or null.</summary>
    [Id(0)]
    public Refusal? Refusal { get; init; }

    /// <summary>The job. Null after a refusal, after a wait without a change, and if a repeat arrives after the job's retention.</summary>
    [Id(1)]
    public JobDescription? Job { get; init; }

    /// <summary>Whether an enqueue has added a job or a run, instead of finding, keeping or replacing one.</summary>
    [Id(2)]
    public bool IsCreated { get; init; }

    /// <summary>Whether an enqueue has found a job whose context is not the caller's.</summary>
    [Id(3)]
    public bool HasOtherContext { get; init; }

    /// <summary>Between silos: the silo that has claimed the job, and must get the command instead. Otherwise null.</summary>
    [Id(4)]
    public SiloAddress? Owner { get; init; }

    internal static JobReply Empty { get; } = new();

    internal static JobReply Refuse(Refusal refusal) => new() { Refusal = refusal };
}
