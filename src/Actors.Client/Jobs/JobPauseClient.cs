using System.Collections.Immutable;
using Actors.Calls;
using Actors.Records;

namespace Actors.Jobs;

/// <summary>Changes and lists the pauses of job classes.</summary>
internal sealed class JobPauseClient(GrainCalls calls)
{
    internal Task PauseAsync(string name, string? reason, CancellationToken cancellationToken)
        => ChangeAsync(name, reason, (grain, attempt) => grain.PauseAsync(reason, attempt), cancellationToken);

    internal Task ResumeAsync(string name, string? reason, CancellationToken cancellationToken)
        => ChangeAsync(name, reason, (grain, attempt) => grain.ResumeAsync(reason, attempt), cancellationToken);

    /// <summary>Returns all pauses, ordered by name.</summary>
    internal async Task<ImmutableArray<JobPause>> ListAsync(CancellationToken cancellationToken)
    {
        var index = calls.Grain<IJobPauseIndexGrain>(GrainTypes.JobPauseIndex, "0");
        var page = await calls.ListAsync(ReadAsync, cancellationToken).ConfigureAwait(false);
        return page.Items;

        async Task<Page<JobPause>> ReadAsync(CancellationToken attempt) => new(await index.ListAsync(attempt).ConfigureAwait(false));
    }

    private async Task ChangeAsync(
        string name, string? reason, Func<IJobPauseGrain, CancellationToken, Task<Refusal?>> change, CancellationToken cancellationToken)
    {
        AllTenants.Require("The pause of jobs");
        if ((Names.ValidateType("job name", name) ?? JobRules.ValidateReason(reason)) is { } wrong) throw new ActorsException(wrong);

        var grain = calls.Grain<IJobPauseGrain>(GrainTypes.JobClass, name);
        var refusal = await calls.InvokeAsync(attempt => change(grain, attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        if (refusal is not null) throw new ActorsException(refusal);

        // Also a call that has changed nothing waits, because the change may have been made a moment ago.
        await Task.Delay(JobPause.SpreadTime, calls.RealTime, cancellationToken).ConfigureAwait(false);
    }
}
