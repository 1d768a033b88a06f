using Actors.Commands;
using Actors.Records;

namespace Actors.Jobs;

/// <summary>Makes the receipts by which a job recognizes the repeat of a command. The result of a repeat has no job.</summary>
internal static class JobReceipts
{
    private const string Created = """{"created":true}""";

    /// <summary>A late repeat of an enqueue under a key would add a run, or bring back an input that was replaced.</summary>
    internal static RequestIdentity<JobResult> Of(KeyRequest key, string input) => new(
        RequestIdentity.HashOf($"enqueue/{key.RequestId}", body: null).ToString("N"),
        RequestIdentity.HashOf("enqueue", input, omitsNulls: true),
        key.Retention,
        Write: result => result.IsCreated ? Created : "{}",
        Read: receipt => new JobResult(Job: null) { IsCreated = receipt.Reply == Created });

    /// <summary>The expected version is not compared: it differs when an action on many jobs is repeated.</summary>
    internal static RequestIdentity<JobResult> Of(JobAction action, JobState job)
    {
        // Receipts can outlive their job, so the id has its start time. It is hashed, because .NET callers can send any text.
        var id = RequestIdentity.HashOf($"{job.StartedAt.UtcTicks}/{action.RequestId}", body: null);

        // Only a job without an owner gets the actions of several tenants.
        var tenant = job.Context.Tenant is null ? ActorsContext.Current.Tenant : null;
        return new RequestIdentity<JobResult>(
            Ownership.ScopeRequestId(id.ToString("N"), tenant),
            RequestIdentity.HashOf(WireNames.Of(action.Verb), action.Input, omitsNulls: true),
            DurableCommand.StepRetention,
            Write: _ => "{}",
            Read: _ => new JobResult(Job: null));
    }
}
