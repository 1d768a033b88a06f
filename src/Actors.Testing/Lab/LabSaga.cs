using System.Collections.Concurrent;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Testing.Lab;

/// <summary>A saga that a trial controls: the one under test, or one of its descendants.</summary>
/// <param name="key">Its record.</param>
/// <param name="path">The steps that lead to it, each with a slash, such as "lines[1]/". Empty for the saga under test.</param>
/// <param name="clock">The lab's clock.</param>
/// <param name="log">The trial's log.</param>
internal sealed class LabSaga(RecordKey key, string path, LabClock clock, TrialLog log)
{
    private readonly ConcurrentDictionary<string, string> _firstClaims = new();

    internal RecordKey Key => key;

    internal string Path => path;

    /// <summary>The same in all runs, unlike its id.</summary>
    internal string Name => path.Length == 0 ? "the saga" : $"the child '{path[..^1]}'";

    /// <summary>Whether an ancestor would need an operator if this saga were compensated.</summary>
    internal bool MustComplete { get; init; }

    internal HeldTimers Timers { get; } = new(clock);

    internal CallLedger Ledger => field ??= new CallLedger(Name, log);

    /// <summary>The saga as it was when the trial last had no call to deliver.</summary>
    internal SagaDescription? Description { get; set; }

    /// <summary>Whether its row had duties at that time.</summary>
    internal bool HasDuties { get; set; }

    /// <summary>Whether the trial waits for a wake-up that carries out the duties, and so cannot deliver their calls.</summary>
    internal bool IsCatchingUp { get; set; }

    internal string? Stored { get; set; }

    internal DateTimeOffset? DueAt { get; set; }

    /// <summary>The number of its writes since the trial's last call.</summary>
    internal int Writes { get; set; }

    /// <summary>How often a child or a lock has answered "not yet", by the name of the request.</summary>
    internal ConcurrentDictionary<string, int> Postponed { get; } = [];

    internal bool AwaitsNotice => Description?.WaitsFor is SagaWaitReason.Child or SagaWaitReason.Lock;

    /// <summary>When the lab wakes it. Not for its daily question to a child or a lock: that would hide a missed notice.</summary>
    internal DateTimeOffset? WakeAt => Description switch
    {
        null => null,
        _ when HasDuties => DueAt,
        { IsFinal: true } => null,
        _ => AwaitsNotice ? Description.DeadlineAt : DueAt,
    };

    /// <summary>Whether a request id is that of the first claim of its step.</summary>
    internal bool IsFirstClaim(string requestId) => _firstClaims.GetOrAdd(requestId.Split('/')[4], requestId) == requestId;

    internal string Describe()
    {
        var saga = Description!;
        var error = saga.Error is null ? "." : $" at '{saga.Error.Step}' ({saga.Error.Code}): {saga.Error.Detail}";
        return $"T{Name[1..]} is {WireNames.Of(saga.Status)}{error}";
    }
}
