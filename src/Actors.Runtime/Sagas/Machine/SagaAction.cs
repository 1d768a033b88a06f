using System.Text.Json.Serialization;
using Actors.Security;

namespace Actors.Sagas;

/// <summary>What the driver does next.</summary>
internal abstract record SagaAction
{
    private SagaAction()
    {
    }

    /// <summary>Nothing: the saga has ended, is stuck, waits, or has a delay that a sweeper ends.</summary>
    public sealed record None : SagaAction
    {
        internal static None Instance { get; } = new();
    }

    /// <summary>Sends the command of a step or of its undo, together with the others of its parallel group or its batch of items.</summary>
    public sealed record Call(SagaAttempt Attempt) : SagaAction;

    /// <summary>Waits before the next attempt.</summary>
    public sealed record Delay(TimeSpan For, SagaAttempt Then) : SagaAction;
}

/// <summary>One attempt of a step or of its undo.</summary>
/// <param name="Step">The index of the step.</param>
/// <param name="Undo">Whether it is the undo.</param>
/// <param name="Number">1 for the first attempt.</param>
/// <param name="InDoubt">Whether an earlier attempt may have been executed, or may still be under way.</param>
internal readonly record struct SagaAttempt(int Step, bool Undo, int Number, bool InDoubt)
{
    /// <summary>The item of a loop. Null for other steps, and for the attempt that makes the list of a loop.</summary>
    public int? Item { get; init; }

    /// <summary>The name of the call in request ids and logs, such as "pin" or "pin[3]". No step has brackets in its name.</summary>
    public string NameOf(SagaPlanStep step) => Item is { } item ? $"{step.Name}[{item}]" : step.Name;
}

/// <summary>Why an attempt failed.</summary>
/// <param name="Code">The error's code; see <see cref="SagaError"/>.</param>
/// <param name="Detail">The error's message.</param>
/// <param name="MayHaveRun">Whether the command may have been executed.</param>
/// <param name="Retryable">Whether another attempt can succeed.</param>
internal readonly record struct SagaFailure(string Code, string Detail, bool MayHaveRun, bool Retryable)
{
    /// <summary>Whether this build cannot execute the step. The saga then waits for a build that can.</summary>
    public bool AwaitsBuild { get; init; }

    /// <summary>The target asks not to be called again before this time. Zero: at any time.</summary>
    public TimeSpan RetryAfter { get; init; }

    /// <summary>Whether the target has decided against the request, and so against all of its attempts.</summary>
    public bool IsRefusal { get; init; }

    /// <summary>Whether the saga may neither continue nor compensate.</summary>
    public bool NeedsOperator { get; init; }

    /// <summary>Whether the target still works on the command, or the silo has held it back. This uses no attempt.</summary>
    public bool IsPending => Code is SagaErrorCodes.UnderWay or SagaErrorCodes.HeldBack;
}

/// <summary>An attempt that has failed.</summary>
internal sealed record FailedAttempt(SagaAttempt Attempt, SagaFailure Failure)
{
    /// <summary>Whether this attempt or an earlier one may have been executed.</summary>
    public bool MayHaveRun => Attempt.InDoubt || Failure.MayHaveRun;
}

/// <summary>The reply of a step that was done.</summary>
internal sealed record SagaResult(string Step, JsonText Value)
{
    /// <summary>Whether the step had nothing to change. What it found belongs to another caller, so the saga must not undo it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unchanged { get; init; }
}

/// <summary>The final refusals of a step.</summary>
/// <param name="Count">How many had a code that is retried. The step's next request has this number in its id.</param>
/// <param name="Code">The code of the refusal after which the saga went on; null if it did not.</param>
internal readonly record struct StepRefusals(int Count, string? Code);

/// <summary>
/// Where a saga is in a chain of sends. Its steps pass that on, so that an entity and a saga cannot start each other without end.
/// </summary>
internal sealed record SagaChain(int Hops, int Width, string? Path)
{
    internal static SagaChain? Of(CalledBy cause) => cause.Width > 0 ? new SagaChain(cause.Hops, cause.Width, cause.Path) : null;
}
