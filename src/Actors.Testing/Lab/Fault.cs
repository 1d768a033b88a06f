using Actors.Sagas;

namespace Actors.Testing.Lab;

/// <summary>What goes wrong in one run.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Point">The write, call or wait, by a name that is the same in all runs.</param>
internal sealed record Fault(FaultKind Kind, string Point)
{
    internal static Fault None { get; } = new(FaultKind.None, "");

    /// <summary>Whether a correct saga can end otherwise than without the fault: it is cancelled, or a step uses up its attempts.</summary>
    internal bool ChangesEnd => Kind is FaultKind.LateReply or FaultKind.NoReply or FaultKind.LateCall or FaultKind.Cancel;

    internal static IEnumerable<Fault> List(SagaFaults faults, Trial first)
    {
        var calls = first.Calls.Select(call => call.Name).ToList();

        // A child whose call stays without a reply is compensated. Where its parent cannot accept that, only 'mark-done' would help.
        var answered = first.Calls.Where(call => call.Sender.MustComplete && CanCompensate(call)).Select(call => call.Name).ToHashSet();
        Fault[] all =
        [
            .. At(SagaFaults.Kills, calls.Concat(first.Writes), FaultKind.KillBefore, FaultKind.KillAfter),
            .. At(SagaFaults.RepeatedCalls, calls, FaultKind.Twice),
            .. At(SagaFaults.LostReplies, calls, FaultKind.LateReply, FaultKind.NoReply),
            .. At(SagaFaults.LateCalls, calls, FaultKind.LateCall, FaultKind.LateCopy),
            .. At(SagaFaults.Cancellations, calls.Concat(first.Waits), FaultKind.Cancel),
        ];
        return all.Where(fault => fault.Kind is not (FaultKind.NoReply or FaultKind.LateCall) || !answered.Contains(fault.Point));

        static bool CanCompensate(HeldCall call)
            => SagaPath.IndexOf(call.Sender.Ledger.Plan!, call.PlanStep) < call.Sender.Ledger.Plan!.Pivot;

        IEnumerable<Fault> At(SagaFaults flag, IEnumerable<string> points, params FaultKind[] kinds)
            => faults.HasFlag(flag) ? points.SelectMany(point => kinds.Select(kind => new Fault(kind, point))) : [];
    }

    public override string ToString() => Kind switch
    {
        FaultKind.KillBefore => $"the silo is killed before {Point}",
        FaultKind.KillAfter => $"the silo is killed after {Point}",
        FaultKind.Twice => $"{Point} arrives twice",
        FaultKind.LateReply => $"the reply to {Point} comes after the timeout",
        FaultKind.NoReply => $"the reply to {Point} never comes",
        FaultKind.LateCall => $"{Point} arrives after the saga has ended",
        FaultKind.LateCopy => $"a copy of {Point} arrives after the saga has ended",
        FaultKind.Cancel => $"the saga is cancelled during {Point}",
        _ => "no fault is injected",
    };
}

internal enum FaultKind
{
    None = 0,
    KillBefore = 1,
    KillAfter = 2,
    Twice = 3,
    LateReply = 4,
    NoReply = 5,
    LateCall = 6,
    LateCopy = 7,
    Cancel = 8,
}
