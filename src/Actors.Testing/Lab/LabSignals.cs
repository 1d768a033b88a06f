using Actors.Sagas;

namespace Actors.Testing.Lab;

/// <summary>The signals of a test that are still to be sent. That of a child has the child's path before its name.</summary>
internal sealed class LabSignals(List<SignalSaga> unsent)
{
    /// <summary>Throws if a signal can never be sent. Otherwise a misspelled one would let all runs pass as compensated.</summary>
    internal void Validate(LabSaga saga)
    {
        var plan = saga.Ledger.Plan!;
        foreach (var signal in unsent.Where(signal => signal.Name.StartsWith(saga.Path, StringComparison.Ordinal)))
        {
            var parts = signal.Name[saga.Path.Length..].Split('/');
            if (parts is [var name] ? plan.Signals.Contains(name) : plan.Steps.Any(step => LeadsToChild(step, parts))) continue;
            throw new InvalidOperationException(
                $"No step waits for the signal '{signal.Name}'. Use the name that the definition gives to WaitFor or Until. "
                + "For a child, put its step before that, as in 'payment/approval' or 'lines[0]/choice'.");
        }
    }

    /// <summary>Returns the signal that a saga waits for, under the name that the saga knows; null if the test has none.</summary>
    internal SignalSaga? Find(LabSaga saga)
    {
        if (saga.Description is not { Status: SagaStatus.Running } waiting) return null;

        // A signal that ends the attempts of a step is sent after its first refusal, so that faults do not change the path.
        var step = SagaPath.StepOf(saga.Ledger.Plan!, waiting.Step!);
        if (step.Until is not null && !step.Retry.RetriedCodes.Contains(waiting.Error?.Code ?? "")) return null;

        var signal = unsent.Find(signal => step.Signals.Any(name => signal.Name == saga.Path + name));
        return signal is null ? null : signal with { Name = signal.Name[saga.Path.Length..] };
    }

    internal void Remove(LabSaga saga, SignalSaga sent) => unsent.Remove(sent with { Name = saga.Path + sent.Name });

    private static bool LeadsToChild(SagaPlanStep step, string[] path)
    {
        var isItem = path[0].EndsWith(']');
        if (path[0].Split('[')[0] != step.Name || isItem != step.Parallelism.HasValue) return false;
        return SagaCommand.IsChild(path is [_, "undo", _, ..] ? step.Undo : step.Do);
    }
}
