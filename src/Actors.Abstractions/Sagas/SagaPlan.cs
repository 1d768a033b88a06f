using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Sagas;

/// <summary>The steps of a definition as data.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaPlan")]
public sealed record SagaPlan
{
    /// <summary>The definition's name.</summary>
    [Id(0)]
    public required string Definition { get; init; }

    /// <summary>The definition's version.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>
    /// The hash of the steps: their order, names, classes, targets, groups, branches, loops, holds, and the ways to go on without a
    /// result. A change of these needs a new version. Timeouts, retries, permits and the parallelism of a loop can change without one.
    /// </summary>
    [Id(2)]
    public required string Hash { get; init; }

    /// <summary>The steps in the order in which they run.</summary>
    [Id(3)]
    public required ImmutableArray<SagaPlanStep> Steps { get; init; }

    /// <summary>How long a saga is kept after it has ended; null to keep it permanently. Can change without a new version.</summary>
    [Id(4)]
    public TimeSpan? Retention { get; init; }

    /// <summary>How long after its start a saga must have reached its pivot; null for no limit. A change applies to new sagas.</summary>
    [Id(5)]
    public TimeSpan? Deadline { get; init; }

    /// <summary>Whether each saga's deadline comes from its input. <see cref="Deadline"/> is then null.</summary>
    [Id(10)]
    public bool HasComputedDeadline { get; init; }

    /// <summary>The index of the pivot, or the number of steps if there is none.</summary>
    public int Pivot
    {
        get
        {
            for (var i = 0; i < Steps.Length; i++)
            {
                if (Steps[i].Class == SagaStepClass.Pivot) return i;
            }

            return Steps.Length;
        }
    }

    /// <summary>Whether the saga has children, locks, computed times, waits for several signals, failures or events of its own.</summary>
    internal bool Composes => HasComputedDeadline || Steps.Any(step => step.Composes);

    /// <summary>The names of the signals that the saga takes.</summary>
    internal IEnumerable<string> Signals => Steps.SelectMany(step => step.Signals).Distinct();

    internal static SagaPlan Create(SagaAttribute attribute, TimeSpan? deadline, ImmutableArray<SagaPlanStep> steps) => new()
    {
        Deadline = deadline,
        Definition = attribute.Name,
        Version = attribute.Version,
        Retention = attribute.RetentionDays == 0 ? null : TimeSpan.FromDays(attribute.RetentionDays),
        Hash = HashOf(steps),
        Steps = SharedSignals.Link(steps),
    };

    private static string HashOf(ImmutableArray<SagaPlanStep> steps)
    {
        var text = new StringBuilder();
        foreach (var step in steps)
        {
            text.Append(CultureInfo.InvariantCulture, $"{step.Name}\n{(int)step.Class}\n{step.Do}\n{step.Undo}\n");
            if ((step.Group ?? step.When) is not null) text.Append(CultureInfo.InvariantCulture, $"in {step.Group} {step.When} {step.IsOtherwise}\n");
            if (step.Parallelism is not null) text.Append("for each\n");
            if (step.ContinueOn is not null) text.Append("continues\n");
            if (step.Hold is not null) text.Append(CultureInfo.InvariantCulture, $"under {step.Hold}\n");
            if (step.Until is not null) text.Append(CultureInfo.InvariantCulture, $"until {step.Until}\n");
            if (step.AnyOf is { } signals) text.Append("any of ").AppendJoin(' ', signals.Order(StringComparer.Ordinal)).Append('\n');
            if (step.HasComputedTime) text.Append("computed\n");
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString())).AsSpan(0, 16));
    }
}

/// <summary>A step of a saga as data.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaPlanStep")]
public sealed record SagaPlanStep
{
    /// <summary>The name in kebab case, unique within the definition.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Whether and when the step is undone or retried.</summary>
    [Id(1)]
    public required SagaStepClass Class { get; init; }

    /// <summary>
    /// The kind of record that the command is sent to, such as "entity/stock" or "saga/refund" for a child. Or "http", "method", "signal",
    /// "delay", "condition" or "lock". Null if the step has only an undo.
    /// </summary>
    [Id(2)]
    public string? Do { get; init; }

    /// <summary>The kind of record that the undo is sent to, or "http" or "method"; null if the step has none.</summary>
    [Id(3)]
    public string? Undo { get; init; }

    /// <summary>How long one attempt may take, or how long the saga waits.</summary>
    [Id(4)]
    public required TimeSpan Timeout { get; init; }

    /// <summary>How often the command is tried.</summary>
    [Id(5)]
    public required SagaRetry Retry { get; init; }

    /// <summary>How often the undo is tried.</summary>
    [Id(6)]
    public required SagaRetry UndoRetry { get; init; }

    /// <summary>The parallel group that the step belongs to, or null.</summary>
    [Id(7)]
    public string? Group { get; init; }

    /// <summary>The name of the innermost condition that the step depends on; null if it always runs.</summary>
    [Id(8)]
    public string? When { get; init; }

    /// <summary>Whether the step runs if its condition is false, and not if it is true.</summary>
    [Id(9)]
    public bool IsOtherwise { get; init; }

    /// <summary>How far the saga is with this step. Only in the plan of a saga; null in that of a definition.</summary>
    [Id(10)]
    public SagaStepStatus? Status { get; init; }

    /// <summary>If the step is a loop, how many of its items run at the same time; null for other steps.</summary>
    [Id(11)]
    public int? Parallelism { get; init; }

    /// <summary>How far the saga is with the items. Only in the plan of a saga that has started this loop.</summary>
    [Id(12)]
    public SagaItems? Items { get; init; }

    /// <summary>The codes of the refusals after which the saga goes on without a result of the step; null if there are none.</summary>
    [Id(13)]
    public ImmutableArray<string>? ContinueOn { get; init; }

    /// <summary>The signal that ends the attempts of the step, or null.</summary>
    [Id(14)]
    public string? Until { get; init; }

    /// <summary>
    /// The time from when the saga reached the step until it left it, with all waits and retries. Only in the plan of a saga that has left
    /// the step, and not for a member of a parallel group.
    /// </summary>
    [Id(15)]
    public TimeSpan? Duration { get; init; }

    /// <summary>The name of the innermost step whose lock the saga holds during this one; null if there is none.</summary>
    [Id(16)]
    public string? Hold { get; init; }

    /// <summary>If the step takes a permit of a semaphore, the number of its permits; otherwise null.</summary>
    [Id(17)]
    public int? Permits { get; init; }

    /// <summary>If the step takes a lock, how long the saga waits for it; null if there is no limit.</summary>
    [Id(18)]
    public TimeSpan? LockTimeout { get; init; }

    /// <summary>The signals of which the step takes the first; null if it waits for one signal or for none.</summary>
    [Id(30)]
    public ImmutableArray<string>? AnyOf { get; init; }

    /// <summary>Whether the time of the wait comes from the saga's data. <see cref="Timeout"/> is then zero.</summary>
    [Id(31)]
    public bool HasComputedTime { get; init; }

    /// <summary>The type of the event that the step emits, or null. Such a step is a query with the target "event".</summary>
    [Id(32)]
    public string? Event { get; init; }

    /// <summary>The code with which the step can fail its saga, or null. Such a step is a query with the target "fail".</summary>
    [Id(33)]
    public string? FailCode { get; init; }

    /// <summary>The required waits before this one that share a signal with it; null if there are none.</summary>
    [Id(34)]
    internal ImmutableArray<string>? EarlierWaits { get; init; }

    /// <summary>Whether the definition says that the step has nothing to undo, so its undo is not forgotten.</summary>
    [Id(35)]
    internal bool DeclaresNoUndo { get; init; }

    /// <summary>Whether the step emits an event or can fail its saga, and so calls nothing.</summary>
    internal bool IsLocal => Do is SagaCommand.EventKind or SagaCommand.FailKind;

    /// <summary>The only signal that the step waits for, or that ends its attempts; null if it has none or several.</summary>
    internal string? Signal => Do == SagaCommand.SignalKind && AnyOf is null ? Name : Until;

    /// <summary>All signals that the step waits for, or that end its attempts.</summary>
    internal ImmutableArray<string> Signals => Signal is { } signal ? [signal] : AnyOf ?? [];

    /// <summary>
    /// Whether a refusal is an outcome that the step plans for. Each one is then final, and a later attempt is a new request.
    /// </summary>
    internal bool ExpectsRefusals => HasRefusalOptions || RetriesStoredRefusals;

    /// <summary>Whether the step expects refusals only because it is a pivot that retries them.</summary>
    internal bool ExpectsOnlyRetries => RetriesStoredRefusals && !HasRefusalOptions;

    private bool HasRefusalOptions => ContinueOn is not null || Until is not null || Retry.SpansDays;

    /// <summary>A service or a method keeps its refusal of a pivot, so only a new request can get another answer.</summary>
    private bool RetriesStoredRefusals
        => Class == SagaStepClass.Pivot && Do is SagaCommand.HttpKind or SagaCommand.MethodKind && !Retry.RetriedCodes.IsDefaultOrEmpty;

    /// <summary>Zero is the shortest time that can be computed, which is what a restored saga must assume.</summary>
    internal SagaPlanStep WithComputedTime() => this with { HasComputedTime = true, Timeout = TimeSpan.Zero };

    /// <inheritdoc cref="SagaPlan.Composes"/>
    internal bool Composes
    {
        get
        {
            if (SagaCommand.IsChild(Do)) return true;
            if (SagaCommand.IsChild(Undo)) return true;
            if (Class == SagaStepClass.Hold) return true;
            if (HasComputedTime) return true;
            if (AnyOf is not null) return true;
            return IsLocal;
        }
    }

    /// <summary>A step with the default timeout and retries of its class.</summary>
    internal static SagaPlanStep Create(string name, SagaStepClass stepClass) => new()
    {
        Name = name,
        Class = stepClass,
        Timeout = SagaRetry.DefaultTimeout,
        Retry = DefaultRetries.Of(stepClass),
        UndoRetry = DefaultRetries.Patient,
    };
}

/// <summary>How far a saga is with one of its steps.</summary>
public enum SagaStepStatus
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The saga has not reached the step.</summary>
    Pending = 1,

    /// <summary>The saga is at the step, was terminated there, or has left it in doubt. It may have been executed.</summary>
    Current = 2,

    /// <summary>The step was done.</summary>
    Done = 3,

    /// <summary>The step is left out because of a condition, or because it has only an undo.</summary>
    Skipped = 4,

    /// <summary>The saga went on without the step. Or it compensates, and the step was refused or not reached.</summary>
    NotDone = 5,

    /// <summary>The step is still to be undone.</summary>
    ToUndo = 6,

    /// <summary>The step was undone.</summary>
    Undone = 7,
}

/// <summary>Whether and when a step is undone or retried.</summary>
public enum SagaStepClass
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>Has only an undo, which runs when the saga compensates.</summary>
    Compensation = 1,

    /// <summary>Before the pivot: is undone, unless it has nothing to undo.</summary>
    Compensatable = 2,

    /// <summary>The point of no return: after it nothing is undone.</summary>
    Pivot = 3,

    /// <summary>After the pivot: never undone. If it fails, the saga is stuck.</summary>
    Retriable = 4,

    /// <summary>Waits for a signal, or for a time.</summary>
    Wait = 5,

    /// <summary>Decides once which of the next steps run.</summary>
    Condition = 6,

    /// <summary>Only reads, so there is nothing to undo.</summary>
    Query = 7,

    /// <summary>Takes a lock, which the saga holds during the steps that name this one as their <see cref="SagaPlanStep.Hold"/>.</summary>
    Hold = 8,
}
