using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using JobDecision = Actors.Records.Decision<Actors.Jobs.JobState, Actors.Jobs.JobResult>;

namespace Actors.Tests.Model.Claims;

/// <summary>One row under compare-and-set, its backup, a clock, and the silos that write the row.</summary>
internal sealed class ClaimWorld(bool hasKey, bool hasHold)
{
    internal const int SiloCount = 3;

    private readonly JobSettings _settings = new() { HoldPermits = hasHold ? 1 : null, Retry = new SagaRetry { Attempts = 3 } };
    private (ClaimRow Row, ClaimPromises Promises)? _backup;

    internal bool HasKey => hasKey;

    internal string? Lock => hasHold ? "lock" : null;

    internal DateTimeOffset Now { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    internal ClaimRow Row { get; private set; } = new(new RecordImage<JobState>(null, 0), DueAt: null);

    internal ClaimJudge Judge { get; } = new();

    /// <summary>The silos that the membership table lists as active.</summary>
    internal ClaimSilo[] Silos { get; } = [.. Enumerable.Range(0, SiloCount).Select(index => new ClaimSilo($"silo-{index}"))];

    /// <summary>The silos that were declared dead, and run on.</summary>
    internal List<ClaimSilo> Zombies { get; } = [];

    internal JobImage ImageOf(ClaimSilo silo, RecordImage<JobState> record)
    {
        var policy = new JobPolicy(silo.Name, Lease: TimeSpan.FromSeconds(30), CrashesMax: 3, BuildPeriod: TimeSpan.FromMinutes(1));
        return new JobImage(record, new Moment(TimeSpan.Zero, Now), policy, _settings);
    }

    /// <summary>Decides on the row as the silo's run has last seen it. After a conflict, it reads the row and decides again.</summary>
    internal JobResult Write(ClaimSilo silo, Func<JobImage, JobDecision> decide)
    {
        if (silo.Run is { } run && (run.Seen.Version, run.Seen.Epoch) != (Row.Image.Version, Row.Image.Epoch))
        {
            if (decide(ImageOf(silo, run.Seen)) is { Writes: false } stale) return stale.Reply;
        }

        return Answer(silo, decide);
    }

    /// <summary>Decides on the row as it is stored, as for a caller, whose answer the store confirms.</summary>
    internal JobResult Answer(ClaimSilo silo, Func<JobImage, JobDecision> decide)
    {
        var at = ImageOf(silo, Row.Image);
        var decision = decide(at);
        if (decision.Writes)
        {
            var after = at.Record.After(decision.Next);
            var breach = JobState.Type.FindBreach!(new Transition<JobState>(at.Record, after, at.Now));
            Judge.Require(breach is null, "No invariant of a job is broken", $"{breach}");
            Row = new ClaimRow(after, decision.Due.Changes ? Now + decision.Due.After : Row.DueAt);
        }

        silo.Run?.Seen = Row.Image;
        return decision.Reply;
    }

    /// <summary>Returns the silo that executes a command: the one with the claim, unless it has ended.</summary>
    internal ClaimSilo Route(int first)
    {
        var owner = ImageOf(Silos[first], Row.Image).FindOwner(hasEnded: name => Find(name) is null);
        return Find(owner) ?? Silos[first];

        ClaimSilo? Find(string? name) => Array.Find(Silos, silo => silo.Name == name);
    }

    /// <summary>Ends a silo in the membership table, and starts its next generation.</summary>
    internal void Replace(int index)
    {
        Silos[index].HasEnded = true;
        Silos[index] = new ClaimSilo($"{Silos[index].Name}+");
    }

    internal void BackUp() => _backup = (Row, Judge.Promises);

    /// <summary>The silos run on. The new epoch is above every version of the lost time.</summary>
    internal void Restore()
    {
        if (_backup is not var (row, promises)) return;
        Row = row with { Image = row.Image with { Epoch = Row.Image.VersionAfter() } };
        Judge.Restore(promises, Silos.Concat(Zombies));
    }
}

/// <summary>What the store has of the job.</summary>
/// <param name="Image">Its state and its version.</param>
/// <param name="DueAt">When a sweeper finds it, or null.</param>
internal sealed record ClaimRow(RecordImage<JobState> Image, DateTimeOffset? DueAt)
{
    internal JobState? Job => Image.State;
}

/// <summary>One generation of a silo.</summary>
internal sealed class ClaimSilo(string name)
{
    internal string Name => name;

    /// <summary>Whether the membership table says so.</summary>
    internal bool HasEnded { get; set; }

    internal ClaimRun? Run { get; set; }
}

/// <summary>A silo's turn with the job, as in <see cref="JobRun"/>.</summary>
internal sealed class ClaimRun(RecordImage<JobState> seen)
{
    /// <summary>The row as the silo has last read or written it.</summary>
    internal RecordImage<JobState> Seen { get; set; } = seen;

    /// <summary>The job as it was claimed; null before that.</summary>
    internal JobState? Claimed { get; set; }

    internal bool HasCalledMethod { get; set; }

    /// <summary>What it has yet to store, or null.</summary>
    internal AttemptOutcome? Outcome { get; set; }

    /// <summary>Whether a restore or a broken lock has taken the job from it. Only the judge knows that.</summary>
    internal bool IsOusted { get; set; }
}
