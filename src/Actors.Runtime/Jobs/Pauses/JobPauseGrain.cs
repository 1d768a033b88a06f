using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Jobs;

/// <summary>Owns the pause of one class of jobs. Silos read its row, and never ask this grain.</summary>
[Reentrant, GrainType(GrainTypes.JobClass)]
internal sealed class JobPauseGrain(JobClasses classes, JobSilos silos, StoreListings store)
    : RecordGrain<JobPauseState>(JobPauseState.Type), IJobPauseGrain
{
    protected override bool DeletesUnreadable => true;

    public async Task<Refusal?> PauseAsync(string? reason, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current.Name;
        if (await RefuseUnknownAsync(cancellationToken) is { } unknown) return unknown;

        await ChangeAsync((image, now) => JobPauseMachine.Pause(image, now, by, reason));
        return null;
    }

    public async Task<Refusal?> ResumeAsync(string? reason, CancellationToken cancellationToken)
    {
        // The pause of a class that has been removed can still be ended.
        var wasPaused = await DeleteAnyAsync(() => ChangeAsync((image, _) => JobPauseMachine.Resume(image, reason)));
        return wasPaused ? null : await RefuseUnknownAsync(cancellationToken);
    }

    public override Task WakeAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task<bool> ChangeAsync(Func<RecordImage<JobPauseState>, Moment, Decision<JobPauseState, bool>> decide)
    {
        var hasChanged = await Cell.ExecuteAsync((image, now) => decide(image, now));

        // Another activation may have changed what this one has in memory.
        if (!hasChanged) await Cell.ConfirmAsync();
        return hasChanged;
    }

    /// <summary>A class whose silos are all stopped is known by its jobs, so that it can be paused before they start again.</summary>
    private async Task<Refusal?> RefuseUnknownAsync(CancellationToken cancellationToken)
    {
        var name = Key.Key;
        if (classes.Find(name) is not null) return null;
        if (await silos.FindOthersAsync(name, cancellationToken) is [_, ..]) return null;

        var kinds = await JobSearch.FindKindsAsync(store, cancellationToken);
        return kinds.Contains(JobRules.KindOf(name)) ? null : classes.RefuseUnknown(name);
    }
}
