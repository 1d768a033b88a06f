using System.Collections.Immutable;
using Actors.Jobs;

namespace Actors.Tests.Model.Claims;

/// <summary>Keeps its own account of who may run the job and when, and compares each write with it. An input names a run.</summary>
internal sealed class ClaimJudge
{
    private readonly HashSet<string> _returned = [];

    internal List<Violation> Violations { get; } = [];

    internal ClaimPromises Promises { get; private set; } = new();

    internal void Require(bool holds, string claim, string detail = "")
    {
        if (!holds && !Violations.Exists(known => known.Claim == claim)) Violations.Add(new Violation(claim, detail));
    }

    internal void CheckRow(ClaimRow row)
    {
        var job = row.Job!;
        var (stored, owner) = (job.Claim?.Silo, Promises.Owner?.Name);
        Require(stored == owner, "A claim lasts until its silo has stored an outcome or has ended", $"It is of '{stored}', not '{owner}'.");
        Require(job.Outcome != JobStatus.Succeeded || _returned.Contains(job.Input.Text), "A job succeeds only if its method has returned");

        bool[] places = [job.Place is not null, job.Claim is not null, job.IsInLine];
        var expected = job.Outcome is null ? 1 : 0;
        Require(places.Count(isThere => isThere) == expected, "A job that continues is queued, claimed or in the line of its lock");

        var needsSweeper = job.Claim is not null || job.IsInLine || job.Releases is not null;
        Require(!needsSweeper || row.DueAt is not null, "A job that depends on a silo or a lock has a due time");
    }

    internal void CheckEnd(ClaimRow row)
    {
        CheckRow(row);
        var hasEnded = row.Job is { Outcome: not null, Key: null or { Next: null } };
        Require(hasEnded, "A job ends once the faults have", $"It is {row.Job!.Status}.");
    }

    internal void Enqueued(NewJob job, JobResult result)
    {
        if (result.HasWritten && job.DueAt is { } due) NotBefore(job.Input.Text, due);
        Waited(result);
    }

    internal void Claimed(ClaimSilo silo, JobResult result, DateTimeOffset now)
    {
        Waited(result);
        if (result is not { HasWritten: true, Job: { Claim: not null } job }) return;

        Require(Promises.Owner is null, "No job is claimed while a silo has its claim", $"{Promises.Owner?.Name} has it.");
        RequireWanted(job, now);
        Promises = Promises with { Owner = silo, IsFromBackup = false };
    }

    internal void Began(ClaimSilo silo, IEnumerable<ClaimSilo> living, DateTimeOffset now)
    {
        // Such a silo cannot know what has become of the job.
        if (silo.HasEnded || silo.Run!.IsOusted) return;

        RequireWanted(silo.Run.Claimed!, now);
        var overlaps = living.Any(other => other.Run is { HasCalledMethod: true, Outcome: null, IsOusted: false });
        Require(!overlaps, "The attempts of living silos do not overlap");
    }

    internal void Returned(JobState job) => _returned.Add(job.Input.Text);

    internal void Stored(ClaimSilo silo, JobResult result, DateTimeOffset now)
    {
        if (Promises.Owner != silo)
        {
            Require(!result.HasWritten, "Only the row's claim stores an outcome", $"{silo.Name} has stored {silo.Run!.Outcome}.");
            return;
        }

        var isFromBackup = Promises.IsFromBackup;
        if (result.HasWritten || !isFromBackup) Promises = Promises with { Owner = null };
        if (isFromBackup)
        {
            var isUnchanged = Change(result) is not var (before, after) || Shown(before) == Shown(after);
            Require(isUnchanged, "A claim from before a restore stores no outcome", $"It has stored {silo.Run!.Outcome}.");
            return;
        }

        var run = silo.Run!;
        var input = run.Claimed!.Input.Text;
        if (run.Outcome is AttemptOutcome.Postponed postponed) NotBefore(input, now + postponed.Delay);
        if (run.Outcome is AttemptOutcome.Interrupted { StillRunsFor: { } rest }) NotBefore(input, now + rest);
        if (run.Outcome is AttemptOutcome.Failed) NotBefore(input, now + TimeSpan.FromMilliseconds(2));

        var hasSucceeded = Change(result)?.After.Outcome == JobStatus.Succeeded;
        Require(hasSucceeded == run.Outcome is AttemptOutcome.Returned, "A job succeeds when the method of its claim returns");

        var hasFailed = run.Outcome is AttemptOutcome.Failed && !Promises.Cancelled.Contains(input);
        var forgiven = run.Outcome is AttemptOutcome.Postponed && !Promises.Cancelled.Contains(input) ? run.Claimed.Crashes : 0;
        RequireCounts(result, attempts: hasFailed ? 1 : 0, crashes: -forgiven);

        static (JobStatus?, int, int, JobError?) Shown(JobState job) => (job.Outcome, job.Attempts, job.Crashes, job.Error);
    }

    internal void Swept(JobResult result)
    {
        var isCrash = Promises is { Owner.HasEnded: true, IsFromBackup: false };
        RequireCounts(result, attempts: 0, crashes: isCrash ? 1 : 0);
        if (Promises.Owner is { HasEnded: true } or { Run: null }) Promises = Promises with { Owner = null };
    }

    internal void Cancelled(JobState job, bool isInFlight, JobResult result)
    {
        Waited(result);
        Promises = Promises with { Cancelled = Promises.Cancelled.Add(job.Input.Text), Owner = isInFlight ? Promises.Owner : null };
        if (job.Key?.Next is { } next) Promises = Promises with { Cancelled = Promises.Cancelled.Add(next.Job.Input.Text) };
    }

    internal void Retried(JobResult result)
    {
        if (Change(result) is var (before, _)) Promises = Promises with { NotBefore = Promises.NotBefore.Remove(before.Input.Text) };
    }

    internal void LostLock(JobResult result)
    {
        Waited(result);
        Promises.Owner?.Run?.IsOusted = true;
        Promises = Promises with { Owner = null };
    }

    /// <summary>Judges a write that follows neither an attempt nor a crash.</summary>
    internal void Waited(JobResult result) => RequireCounts(result, attempts: 0, crashes: 0);

    internal void Restore(ClaimPromises backup, IEnumerable<ClaimSilo> silos)
    {
        Promises = backup with { IsFromBackup = true };
        foreach (var silo in silos)
        {
            // A run that has yet to claim must write, and so learns of the restore. One that has read its own claim need not.
            if (silo.Run is { } run && run.Seen.State?.Claim?.Silo == silo.Name) run.IsOusted = true;
            else if (silo.Run is { Claimed: not null } late) late.IsOusted = true;
        }
    }

    /// <summary>Returns one run before and after a write; null if there was no write, or it has replaced the run.</summary>
    private static (JobState Before, JobState After)? Change(JobResult result)
    {
        if (result is not { HasWritten: true, Before: { } before } || (result.FormerRun ?? result.Job) is not { } after) return null;
        return before.Input.Text == after.Input.Text ? (before, after) : null;
    }

    private void RequireCounts(JobResult result, int attempts, int crashes)
    {
        if (Change(result) is not var (before, after)) return;
        Require(after.Attempts == before.Attempts + attempts, "Only a method that fails uses an attempt", $"It has {after.Attempts}.");
        Require(after.Crashes == before.Crashes + crashes, "Only the end of the claim's silo is a crash", $"It has {after.Crashes}.");
    }

    private void RequireWanted(JobState job, DateTimeOffset now)
    {
        var due = Promises.NotBefore.GetValueOrDefault(job.Input.Text);
        Require(due <= now, "No job is claimed or begins before its time", $"It is {due - now} early.");
        Require(!Promises.Cancelled.Contains(job.Input.Text), "No job is claimed or begins after its cancellation");
    }

    private void NotBefore(string input, DateTimeOffset time)
        => Promises = Promises with { NotBefore = Promises.NotBefore.SetItem(input, time) };
}

/// <summary>What the stored writes have promised. A restore takes it back together with the row.</summary>
internal sealed record ClaimPromises
{
    /// <summary>The silo that has the claim, or null.</summary>
    internal ClaimSilo? Owner { get; init; }

    /// <summary>Whether a restore has come since that claim.</summary>
    internal bool IsFromBackup { get; init; }

    internal ImmutableDictionary<string, DateTimeOffset> NotBefore { get; init; } = ImmutableDictionary<string, DateTimeOffset>.Empty;

    internal ImmutableHashSet<string> Cancelled { get; init; } = [];
}
