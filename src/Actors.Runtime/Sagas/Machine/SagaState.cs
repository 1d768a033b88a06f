using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;
using Actors.Feed;
using Actors.Records;
using Actors.Security;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>
/// The row of a saga, as it is stored. <see cref="SagaPhases"/> says what the saga is doing, and <see cref="SagaRequests"/> what it knows
/// about its requests.
/// </summary>
internal sealed record SagaState
{
    /// <summary>The limit of the input, the results, the signals and the lists together. The record has room for more.</summary>
    internal const int DataBytesMax = 512 * 1024;

    internal static RecordType<SagaState> Type { get; } = new()
    {
        Facets = SagaFacets.Of,
        FindBreach = change => SagaInvariants.FindViolation(change, plan: null),
        SortKey = saga => StoredStarts.Of(saga.StartedAt),
        Upgrade = LegacySagas.Upgrade,
        LatestFormat = 4,

        // After these ends nothing depends on the loops. Of a terminated saga, they tell which items were left done.
        NeedsEnvelope = saga => saga is { Loops: not null, Status: not (SagaStatus.Completed or SagaStatus.Compensated) },
    };

    /// <summary>
    /// Release 0.4.0 would drop parents, children and holds, and 0.3.0 the refusals, which are part of request ids. It must be the first
    /// member of the row.
    /// </summary>
    [JsonPropertyOrder(-1)]
    public int? Format => this switch
    {
        { Parent: not null } or { HasChildren: true } or { Holds: not null } => 4,
        { Refusals: not null } when !IsFinal() => 3,
        _ => null,
    };

    public required string Definition { get; init; }

    /// <summary>The version of the definition that the saga was started with.</summary>
    public required int DefinitionVersion { get; init; }

    /// <summary>The hash of that version's steps.</summary>
    [JsonIgnore]
    public string PlanHash { get; init; } = "";

    /// <summary>Tells the saga from all others with the same id; see <see cref="SagaNonces"/>. Callers must never see it.</summary>
    public required long Start { get; init; }

    /// <summary>The random number of the call that has started the saga, if that is not <see cref="Start"/>.</summary>
    public long? CallerNonce { get; init; }

    /// <summary>How often the remaining calls got new request ids. The saga's direction does not change after that.</summary>
    [JsonIgnore]
    public int Renewals { get; init; }

    public required JsonText Input { get; init; }

    public required string InputHash { get; init; }

    public required SagaStatus Status { get; init; }

    public required SagaDirection Direction { get; init; }

    /// <summary>
    /// The index of the step that may have been executed. All steps before it were done, skipped or passed. In a parallel group, the same
    /// holds for the other steps without a result as for this one. The number of steps if all were done.
    /// </summary>
    public required int Cursor { get; init; }

    /// <summary>The current step; null if the saga has ended.</summary>
    public string? Step { get; init; }

    /// <summary>The replies of the steps that were done, in order.</summary>
    public ImmutableArray<SagaResult> Results { get; init; } = [];

    /// <summary>Signals that have arrived before the saga was at the step that waits for them.</summary>
    public ImmutableArray<SagaResult> Signals { get; init; } = [];

    /// <summary>The final refusals of the steps that expect some, by step; null if there are none.</summary>
    public ImmutableDictionary<string, StepRefusals>? Refusals { get; init; }

    /// <summary>
    /// Whether a class's own <c>Idempotency-Key</c> replaces the generated one. Earlier releases sent both, and a key must not change.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OwnKeys { get; init; }

    /// <summary>The chain of sends that has started the saga; null if none has, or a wait or an operator has ended it.</summary>
    public SagaChain? Chain { get; init; }

    /// <summary>The step that has started this saga; null if it is no child.</summary>
    public ParentLink? Parent { get; init; }

    /// <summary>The children that may be running, by the names of their requests; null if there are none.</summary>
    public ImmutableSortedDictionary<string, ChildLink>? Children { get; init; }

    /// <summary>Whether the saga may ever have started a child.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasChildren { get; init; }

    /// <summary>The saga's claims for locks; null if there are none.</summary>
    public ImmutableArray<SagaHold>? Holds { get; init; }

    /// <summary>Who has promised to notify the saga about the current round; null if nobody has.</summary>
    public SagaWaitReason? AwaitedNews { get; init; }

    /// <summary>Whether a notice has arrived that the replies to the current round may not reflect.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNews { get; init; }

    /// <summary>The loops that have stored their list, by step; null if there are none.</summary>
    public ImmutableDictionary<string, SagaLoop>? Loops { get; init; }

    /// <summary>
    /// The steps to undo, in order. It is decided when the saga begins to compensate. Only the end of a doubt changes it.
    /// </summary>
    public ImmutableArray<string> Undo { get; init; } = [];

    /// <summary>How many steps of <see cref="Undo"/> were undone.</summary>
    public int Undone { get; init; }

    /// <summary>The number of attempts of the current call.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// Whether an attempt of the current call may have been executed, or may still be in progress. In a loop: of every item of the batch.
    /// </summary>
    public bool InDoubt { get; init; }

    /// <summary>The items of the current batch that are in doubt because of their own attempts; null if there are none.</summary>
    public ImmutableSortedSet<int>? ItemsInDoubt { get; init; }

    /// <summary>The members of the current group that <see cref="InDoubt"/> does not apply to; null if there are none.</summary>
    public ImmutableSortedSet<int>? StepsWithoutDoubt { get; init; }

    /// <summary>The fingerprint of each request that may be sent, or is in doubt, by its name; null if there are none.</summary>
    public ImmutableSortedDictionary<string, string>? Fingerprints { get; init; }

    /// <summary>For each own idempotency key, the request that it belongs to. Both are hashes. Null if there are none.</summary>
    public ImmutableSortedDictionary<string, string>? KeyOwners { get; init; }

    /// <summary>The restore that the saga has been through; null if it knows its past.</summary>
    public SagaRecovery? Recovery { get; init; }

    /// <summary>
    /// Since when the current call may have been executed, or the step that it undoes if that is in doubt. The target must have kept its
    /// receipt since then. At a step that waits: when the wait began.
    /// </summary>
    public required DateTimeOffset CallSince { get; init; }

    /// <summary>The length that the current wait has computed; null if it has a fixed one, or has not computed it yet.</summary>
    public TimeSpan? WaitTime { get; init; }

    /// <summary>For each current step, when its service first said that it is in progress; null if none has.</summary>
    public ImmutableDictionary<string, DateTimeOffset>? InProgressSince { get; init; }

    /// <summary>Why the saga compensates. It does not change during the compensation, because undo commands can use it.</summary>
    public SagaError? Cause { get; init; }

    /// <summary>Why the saga is stuck or waits, or the error of the last attempt.</summary>
    public SagaError? LastError { get; init; }

    /// <summary>The process that executes the saga; null after a hand-over and during a stored delay.</summary>
    public string? Driver { get; init; }

    /// <summary>The number of take-overs from processes that ended, since the last progress.</summary>
    public int TakeOvers { get; init; }

    /// <summary>When a stored delay ends; null if there is none.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>When the saga compensates; null if it has no deadline, has reached its pivot, or already compensates.</summary>
    public DateTimeOffset? DeadlineAt { get; init; }

    /// <summary>The request id of the last operator action. Silos of 0.2.0 use it instead of receipts.</summary>
    public string? LastAction { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>
    /// The version of the last step, change of direction or operator action, which callers see and compare. The row's own version also
    /// rises with take-overs, waiting and retries.
    /// </summary>
    public long Version { get; init; }

    /// <summary>
    /// The W3C trace context of the request that started the saga, or null. The spans of all steps are added to that trace.
    /// </summary>
    public string? Trace { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    public ImmutableArray<SagaHistoryEntry> History { get; init; } = [];

    [JsonInclude, JsonPropertyName("planHash")]
    internal string StoredPlanHash
    {
        get => LegacyPlanHashes.Write(this);
        init => (PlanHash, Renewals) = LegacyPlanHashes.Read(value);
    }

    /// <summary>The loop of a step; null if the step is no loop, or has no list yet.</summary>
    internal SagaLoop? LoopOf(string? step) => step is null ? null : Loops?.GetValueOrDefault(step);

    internal SagaState WithLoop(string step, SagaLoop loop) => this with { Loops = (Loops ?? []).SetItem(step, loop) };

    internal StepRefusals RefusalsOf(string? step) => step is null || Refusals is null ? default : Refusals.GetValueOrDefault(step);

    internal SagaState WithRefusals(string step, StepRefusals refusals)
        => this with { Refusals = (Refusals ?? []).SetItem(step, refusals) };

    /// <summary>How long the saga waits at its current step, from <see cref="CallSince"/>.</summary>
    internal TimeSpan WaitTimeOf(SagaPlanStep step) => WaitTime ?? step.Timeout;

    internal SagaResult? FindResult(string step) => Results.FirstOrDefault(result => result.Step == step);

    /// <summary>The result of a step as JSON text; null if it was not done.</summary>
    internal string? ResultOf(string step) => FindResult(step)?.Value.Text;

    /// <summary>The number in the request ids of the saga's steps, or of its undos.</summary>
    internal long NonceOf(bool undo) => undo || Direction == SagaDirection.Forward ? Start - Renewals : Start;

    internal bool IsFinal() => this.Phase() == SagaPhase.Ended;

    /// <summary>Whether the step was refused at <see cref="CallSince"/>, and its next request has had no attempt.</summary>
    internal bool IsAfterRefusal()
    {
        if (this is not { Direction: SagaDirection.Forward, Attempts: 0, InDoubt: false, LastError: { } error }) return false;

        // A request that is held back, or needs another build, has an error but no attempt.
        var last = History.LastOrDefault(entry => entry.Op == "do");
        return RefusalsOf(Step).Count > 0 && last is { Outcome: "refused" } && last.Code == error.Code;
    }

    /// <summary>Whether the saga has a deadline that has passed.</summary>
    internal bool IsLate(Moment now) => DeadlineAt <= now.Utc;

    /// <summary>
    /// Whether the last attempt of the current step or undo has failed, as far as attempts are stored, and another one follows.
    /// </summary>
    internal bool IsRetrying()
    {
        var hasFailed = Attempts > 0 || LastError is not null;
        return hasFailed && this.Phase().IsActive();
    }

    /// <summary>Returns a refusal if the input, the results and the signals are too large, together with more JSON text, or null.</summary>
    internal Refusal? CheckSize(string more = "")
    {
        if (Encoding.UTF8.GetByteCount(more) <= BytesLeft()) return null;
        return new Refusal(
            ActorsErrorCode.TooLarge,
            $"The input, results and signals of a saga can have at most {DataBytesMax} bytes together. Use ids instead of large values.");
    }

    /// <summary>How much more data the saga can store. The lists of its loops count too.</summary>
    internal int BytesLeft()
    {
        var values = Results.Concat(Signals).Select(result => result.Value.Text).Append(Input.Text).Sum(Encoding.UTF8.GetByteCount);
        var lists = Loops?.Values.Sum(loop => loop.Bytes()) ?? 0;
        return DataBytesMax - values - lists;
    }

    /// <summary>The input, the results and the items of the current loop, as JSON text.</summary>
    internal IEnumerable<string> Values() => Results.Select(result => result.Value)
        .Concat(LoopOf(Step)?.Results ?? [])
        .Concat(LoopOf(Step)?.Items ?? [])
        .Append(Input)
        .Select(value => value.Text);

    /// <summary>
    /// The hash of an input as it was sent. It tells a repeated start from one with different input. Members that are null are ignored: a
    /// newer .NET caller sends null for an optional member that an older one does not know.
    /// </summary>
    internal static string HashOf(string input) => RequestIdentity.HashOf("start", input, omitsNulls: true).ToString("N");
}

/// <summary>The reply of a step that was done.</summary>
internal sealed record SagaResult(string Step, JsonText Value)
{
    /// <summary>Whether the step had nothing to change. What it found belongs to another caller, so the saga must not undo it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unchanged { get; init; }

    /// <summary>The hash of all data of the event that was this signal, with its undeclared members; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? EventHash { get; init; }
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
    /// <summary>A saga that emits events, or whose children can, could start itself again through a subscription alone.</summary>
    internal static SagaChain? Of(CalledBy cause, SagaPlan plan)
    {
        var staysInChain = cause.Chain.Width > 0 || (cause.Chain.Hops > 0 && plan.Composes);
        return staysInChain ? new SagaChain(cause.Chain.Hops, cause.Chain.Width, cause.Chain.Path) : null;
    }

    internal CausalChain OfEvents() => new CausalChain(Hops, Width, Path).OfEvents();
}
