using Actors.Jobs;
using Actors.Records;
using Actors.Storage;

namespace Actors.Tests.Model.Claims;

/// <summary>What silos, sweepers, locks and operators do to the job. Each step takes the index of a silo, and a random number.</summary>
internal sealed class ClaimSteps(ClaimWorld world)
{
    private const int Returns = 0;

    private static readonly RecordKey Key = RecordKey.Create("saga/mail", "m");
    private static readonly JobError Thrown = new("thrown", "It has thrown.");

    private int _enqueues;

    private ClaimJudge Judge => world.Judge;

    /// <summary>Ends all faults, and lets the job run to its end.</summary>
    internal void Settle()
    {
        for (var round = 0; round < 8; round++)
        {
            world.Now += TimeSpan.FromMinutes(10);
            Sweep(0, 0);
            Notify(0, 0);
            foreach (var silo in world.Zombies.Concat(world.Silos))
            {
                while (silo.Run is not null) Advance(silo, Returns);
            }

            if (world.Row.Job is { Outcome: not null, Key: null or { Next: null } }) return;
            Advance(world.Silos[0], Returns);
        }
    }

    [Step(2)]
    internal void Enqueue(int index, int choice)
    {
        var silo = world.Silos[index];
        var number = world.HasKey ? ++_enqueues : 1;
        var dueAt = choice % 3 == 0 ? world.Now + TimeSpan.FromMinutes(1) : (DateTimeOffset?)null;
        var job = new NewJob { Input = new JsonText($"{number}"), Nonce = number, DueAt = dueAt, Lane = world.Lock };
        var claims = choice % 4 == 1 && silo.Run is null && world.Lock is null;

        var result = world.Answer(
            silo, at => world.HasKey ? KeyMachine.Enqueue(at, job, replaces: choice % 5 < 2, claims) : JobMachine.Enqueue(at, job, claims));
        Judge.Enqueued(job, result);
        if (result is not { HasWritten: true, Before: null, Job.Claim: not null }) return;

        silo.Run = new ClaimRun(world.Row.Image) { Claimed = result.Job };
        Judge.Claimed(silo, result, world.Now);
    }

    [Step(14)]
    internal void Work(int index, int choice)
    {
        for (var stage = 0; stage <= choice % 3; stage++) Advance(world.Silos[index], choice / 3);
    }

    [Step(3)]
    internal void WorkAfterDeath(int index, int choice)
    {
        if (world.Zombies.Count == 0) return;
        var zombie = world.Zombies[index % world.Zombies.Count];
        for (var stage = 0; stage <= choice % 3; stage++) Advance(zombie, choice / 3);
    }

    /// <summary>A claim is stored, but its silo never hears of it.</summary>
    [Step]
    internal void LoseReply(int index, int _)
    {
        var silo = world.Silos[index];
        if (silo.Run is not null) return;
        silo.Run = new ClaimRun(world.Row.Image);
        Claim(silo, silo.Run);
        silo.Run = null;
    }

    [Step]
    internal void Crash(int index, int _) => world.Replace(index);

    /// <summary>It prefers the silo with the claim. A sweeper often comes before that silo goes on.</summary>
    [Step(2)]
    internal void DeclareDead(int index, int choice)
    {
        var silo = world.Route(index);
        world.Zombies.Add(silo);
        world.Replace(Array.IndexOf(world.Silos, silo));
        if (choice % 2 == 0) Pass(index, 60);
    }

    [Step]
    internal void Stop(int index, int choice)
    {
        var silo = world.Silos[index];
        if (silo.Run is { Claimed: not null } run)
        {
            var stillRunsFor = choice % 2 == 0 ? TimeSpan.FromSeconds(30) : (TimeSpan?)null;
            run.Outcome ??= run.HasCalledMethod ? new AttemptOutcome.Interrupted(stillRunsFor) : new AttemptOutcome.HeldBack("It stops.");
            Store(silo, run);
        }

        world.Replace(index);
    }

    [Step(4)]
    internal void Pass(int index, int choice)
    {
        world.Now += TimeSpan.FromSeconds(choice);
        if (choice % 4 != 3) Sweep(index, choice);
    }

    [Step]
    internal void Sweep(int index, int choice)
    {
        if (world.Row.DueAt is not { } due || due > world.Now) return;

        var silo = world.Route(index);
        var fate = world.ImageOf(silo, world.Row.Image).FateOfClaim(hasRun: silo.Run is not null);
        Judge.Swept(world.Answer(silo, at => JobMachine.Wake(at, fate, mayBePulled: choice % 5 != 1)));
        if (world.Row.Job?.Releases is { } owed) Judge.Waited(world.Answer(silo, at => HoldMachine.NoteReleased(at, owed)));
    }

    [Step]
    internal void Notify(int index, int choice)
    {
        if (world.Row.Job?.Hold is not { } hold) return;
        Judge.Waited(world.Answer(world.Route(index), at => HoldMachine.Notify(at, hold.Id, mayBePulled: choice % 5 != 1)));
    }

    [Step]
    internal void BreakLock(int index, int _)
    {
        if (world.Row.Job?.Hold is { } hold) Judge.LostLock(world.Answer(world.Route(index), at => HoldMachine.Lose(at, hold.Id)));
    }

    [Step]
    internal void Cancel(int index, int choice)
    {
        // Otherwise most jobs without a key would end early.
        if (!world.HasKey && choice % 2 == 0) return;

        var (silo, job) = (world.Route(index), world.Row.Job!);
        var isInFlight = job.Claim is not null && silo.Run is { HasCalledMethod: true };
        var action = new JobAction(JobVerb.Cancel, "cancel", Reason: null);
        Judge.Cancelled(job, isInFlight, world.Answer(silo, at => OperatorMachine.Cancel(at, action, by: null, isInFlight)));
    }

    [Step(2)]
    internal void Retry(int index, int _)
    {
        var action = new JobAction(JobVerb.Retry, "retry", Reason: null);
        Judge.Retried(world.Answer(world.Route(index), at => OperatorMachine.Retry(at, action, lane: null)));
    }

    [Step]
    internal void BackUp(int _, int __) => world.BackUp();

    [Step]
    internal void Restore(int _, int choice)
    {
        if (choice % 3 == 0) world.BackUp();
        world.Restore();
    }

    /// <summary>Does the next part of a run. The queue decides nothing, so a silo can be dealt the job at any time.</summary>
    private void Advance(ClaimSilo silo, int choice)
    {
        if (silo.Run is not { } run) silo.Run = new ClaimRun(world.Row.Image);
        else if (run.Claimed is null) Claim(silo, run);
        else if (run.Outcome is not null) Store(silo, run);
        else if (run.HasCalledMethod) EndMethod(run, choice);
        else Begin(silo, run, choice);
    }

    private void Claim(ClaimSilo silo, ClaimRun run)
    {
        var request = new ClaimRequest(Key, run.Seen.State!.Revision) { Lock = world.Lock };
        var result = world.Write(silo, at => JobMachine.Claim(at, request));
        Judge.Claimed(silo, result, world.Now);

        // That can also be a claim whose reply was lost.
        if (result.Job?.Claim?.Silo == silo.Name) run.Claimed = result.Job;
        else silo.Run = null;
    }

    private void Begin(ClaimSilo silo, ClaimRun run, int choice)
    {
        var (at, claim) = (world.ImageOf(silo, run.Seen), run.Claimed!.Claim);
        var isWanted = at.Job!.Claim == claim && at.IsOwn(claim) && at.Job.Cancellation is null;
        run.Outcome = (choice % 8) switch
        {
            1 => new AttemptOutcome.HeldBack("It has no slot."),
            2 => new AttemptOutcome.HeldBack("Its lock does not answer.") { KeepsHold = true, Pause = TimeSpan.FromSeconds(10) },
            3 when world.Lock is not null => AttemptOutcome.InLine.Instance,
            _ => isWanted ? null : new AttemptOutcome.HeldBack("It was changed."),
        };
        if (run.Outcome is not null) return;

        Judge.Began(silo, world.Silos, world.Now);
        run.HasCalledMethod = true;
    }

    private void EndMethod(ClaimRun run, int choice)
    {
        run.Outcome = (choice % 7) switch
        {
            Returns or 1 => AttemptOutcome.Returned.Instance,
            2 => new AttemptOutcome.Postponed(new JobError(JobRules.PostponedCode, "Later."), TimeSpan.FromMinutes(1)),
            3 => new AttemptOutcome.Failed(Thrown, Exception: null, IsFinal: true),
            _ => new AttemptOutcome.Failed(Thrown, Exception: null),
        };
        if (run.Outcome is AttemptOutcome.Returned) Judge.Returned(run.Claimed!);
    }

    private void Store(ClaimSilo silo, ClaimRun run)
    {
        var result = world.Write(silo, at => AttemptMachine.Finish(at, run.Claimed!.Claim!, run.Outcome!, progress: null, jitter: 0));
        Judge.Stored(silo, result, world.Now);
        silo.Run = null;
    }
}
