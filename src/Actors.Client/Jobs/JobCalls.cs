using Actors.Calls;
using Actors.Records;

namespace Actors.Jobs;

/// <summary>Sends commands to the jobs of the cluster, and repeats them until they have an answer.</summary>
internal sealed class JobCalls(GrainCalls calls, TimeProvider time)
{
    private static readonly string[] Workers = [.. Enumerable.Range(0, 32).Select(worker => $"{worker}")];

    internal GrainCalls Calls => calls;

    internal Observers<JobDescription> Observers { get; } = new(time);

    /// <summary>Returns the grain to call about an id. A client chooses the gateway by the grain, so several spread the jobs.</summary>
    internal IJobGrain GrainOf(string id) => calls.Grain<IJobGrain>(GrainTypes.Job, Workers[StableHash.ComputeHash(id) % Workers.Length]);

    /// <summary>Sends new work. An operator's action is not held back like this, because it may end an overload.</summary>
    /// <exception cref="ActorsException">The enqueue was refused, or the call failed.</exception>
    internal Task<JobReply> EnqueueAsync(EnqueueJob command, CancellationToken cancellationToken)
        => calls.Admission.RunAsync(
            new CallTarget(command.Name, command.Id), () => WriteAsync(command, cancellationToken), cancellationToken);

    /// <exception cref="ActorsException">The command was refused, or the call failed.</exception>
    internal async Task<JobReply> WriteAsync(JobCommand command, CancellationToken cancellationToken)
    {
        HandlerName.EnterAsCaller();
        var reply = await calls.InvokeAsync(SendAsync, repeatable: true, cancellationToken).ConfigureAwait(false);
        return reply.Refusal is { } refusal ? throw new ActorsException(refusal) : reply;

        Task<JobReply> SendAsync(CancellationToken attempt) => GrainOf(command.Id).ExecuteAsync(command, attempt);
    }

    /// <inheritdoc cref="IJobGrain.FindRetentionAsync"/>
    internal Task<TimeSpan> FindRetentionAsync(string name, CancellationToken cancellationToken)
        => calls.ReadAsync(attempt => GrainOf(name).FindRetentionAsync(name, attempt), cancellationToken);

    /// <summary>Returns the job, or why there is none.</summary>
    internal Task<JobReply> FindAsync(string name, string id, CancellationToken cancellationToken)
        => calls.ReadAsync(attempt => GrainOf(id).ExecuteAsync(new FindJob { Name = name, Id = id }, attempt), cancellationToken);
}
