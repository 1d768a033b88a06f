using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;
using Actors.Attempts;
using Actors.Feed;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>
/// A saga, as the machines see it. <see cref="SagaPhases"/> says what it is doing, <see cref="SagaRequests"/> what it knows about its
/// requests, and <see cref="SagaRow"/> how it is stored.
/// </summary>
[JsonConverter(typeof(SagaRow.Converter))]
internal sealed record SagaState
{
    /// <summary>The limit of the input, the results, the signals and the lists together. The record has room for more.</summary>
    internal const int DataBytesMax = 512 * 1024;

    internal static RecordType<SagaState> Type { get; } = new()
    {
        Facets = SagaFacets.Of,
        OwnerOf = saga => saga.Context.Tenant,
        FindBreach = change => SagaInvariants.FindViolation(change, plan: null),
        SortKey = saga => WorkRows.SortKeyOf(saga.StartedAt),
        Upgrade = LegacySagas.Upgrade,
        IsWhole = saga => saga.Input.Text is not null,
        LatestFormat = 6,
        Owns = WorkRows.IsSaga,

        // The envelope keeps 0.2.0 from dropping the loops. A terminated saga still needs them, because they tell which items were left
        // done.
        NeedsEnvelope = saga => saga is { Loops: not null, Status: not (SagaStatus.Completed or SagaStatus.Compensated) },
    };

    /// <summary>The refusal of a value that would take the saga's data above <see cref="DataBytesMax"/>.</summary>
    internal static Refusal DataTooLarge { get; } = new(
        ActorsErrorCode.TooLarge,
        $"The input, results and signals of a saga can have at most {DataBytesMax} bytes together. Use ids instead of large values.");

    public required string Definition { get; init; }

    /// <summary>The version of the definition that the saga was started with.</summary>
    public required int DefinitionVersion { get; init; }

    /// <summary>The hash of that version's steps.</summary>
    public string PlanHash { get; init; } = "";

    /// <summary>The random number in the saga's request ids; see <see cref="SagaNonces"/>. Callers must never see it.</summary>
    public required long Start { get; init; }

    /// <summary>
    /// The random number that the starting caller has sent, to recognize its own start. Null if it is <see cref="Start"/>.
    /// </summary>
    public long? CallerNonce { get; init; }

    /// <summary>How often an operator's retry has given the remaining requests new ids. The saga keeps its direction after that.</summary>
    public int Renewals { get; init; }

    public required JsonText Input { get; init; }

    public required string InputHash { get; init; }

    public required SagaStatus Status { get; init; }

    public required SagaDirection Direction { get; init; }

    /// <summary>
    /// The index of the step that may have been executed. All steps before it were done, skipped or passed. In a parallel group, the other
    /// steps without a result may have been executed too. The number of steps if all were done.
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
    /// Whether the <c>Idempotency-Key</c> that a saga class sets replaces the generated one. A saga that an earlier release has started
    /// keeps sending both, because a key must not change.
    /// </summary>
    public bool OwnKeys { get; init; }

    /// <summary>
    /// The chain of sends and events that has started the saga. Its steps pass the chain on, so that an entity and a saga cannot start each
    /// other without end. Null if there was none, or a wait or an operator has ended it.
    /// </summary>
    public CausalChain? Chain { get; init; }

    /// <summary>The step that has started this saga; null if it is no child.</summary>
    public ParentLink? Parent { get; init; }

    /// <summary>The children that may be running, by the names of their requests; null if there are none.</summary>
    public ImmutableSortedDictionary<string, ChildLink>? Children { get; init; }

    /// <summary>Whether the saga may ever have started a child.</summary>
    public bool HasChildren { get; init; }

    /// <summary>The saga's claims for locks; null if there are none.</summary>
    public ImmutableArray<SagaHold>? Holds { get; init; }

    /// <summary>Whether a child or a lock has promised to notify the saga about its open requests; null if neither has.</summary>
    public SagaWaitReason? AwaitedNews { get; init; }

    /// <summary>Whether a child or a lock has notified the saga while it was awake. It then asks again before it sleeps.</summary>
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

    /// <summary>Which of the open requests are in doubt.</summary>
    public Round Round { get; init; } = Round.NotSent;

    /// <summary>How often an operator has given a request a new key, by the request's name; null if that has never happened.</summary>
    public ImmutableSortedDictionary<string, int>? NewKeys { get; init; }

    /// <summary>The fingerprint of each request that may be sent, or is in doubt, by its name; null if there are none.</summary>
    public ImmutableSortedDictionary<string, string>? Fingerprints { get; init; }

    /// <summary>
    /// For each idempotency key that the definition has chosen, the request that uses it. Both are hashes. Null if there are none.
    /// </summary>
    public ImmutableSortedDictionary<string, string>? KeyOwners { get; init; }

    /// <summary>The restore from a backup that the saga has been through; null if no restore has lost any of its writes.</summary>
    public SagaRecovery? Recovery { get; init; }

    /// <summary>
    /// The earliest time at which an open request may have been executed, so that its target has needed to keep the receipt since then.
    /// For the undo of a step in doubt, it is the time of that step. At a step that waits, it is when the wait began.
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

    /// <summary>
    /// Whether a write of this activation has made it the driver, so that it knows which requests are in flight. This is never stored. It
    /// is a part of the state so that it is lost if that write is dropped.
    /// </summary>
    public bool HasLocalDriver { get; init; }

    /// <summary>The number of take-overs from processes that ended, since the last progress.</summary>
    public int TakeOvers { get; init; }

    /// <summary>When a stored delay ends; null if there is none.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>When the saga compensates; null if it has no deadline, has reached its pivot, or already compensates.</summary>
    public DateTimeOffset? DeadlineAt { get; init; }

    /// <summary>The request id of the last operator action. An action that 0.2.0 has accepted has no other receipt.</summary>
    public string? LastAction { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>When the saga got its status. Null if it has had that since its start, or has ended.</summary>
    public DateTimeOffset? StatusSince { get; init; }

    /// <summary>
    /// The version of the last step, change of direction or operator action, which callers see and compare. The row's own version also
    /// rises with take-overs, waiting and retries.
    /// </summary>
    public long Version { get; init; }

    /// <summary>
    /// The trace and the context of the request that started the saga, or null. All steps and events of the saga have them.
    /// </summary>
    public Metadata? Metadata { get; init; }

    internal string? Trace => Metadata?.Trace;

    internal ActorsContext Context => Metadata?.Context ?? ActorsContext.Empty;

    /// <summary>The time of the occurrence that the saga was started for; null if it was due at its start.</summary>
    public DateTimeOffset? DueAt { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    public ImmutableArray<SagaHistoryEntry> History { get; init; } = [];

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

    /// <summary>Returns the number in the request ids of the saga's steps, or of its undos.</summary>
    internal long NonceOf(bool undo) => undo || Direction == SagaDirection.Forward ? Start - Renewals : Start;

    internal bool IsFinal() => this.Phase() == SagaPhase.Ended;

    /// <summary>Whether the step was refused at <see cref="CallSince"/>, and its next request has had no attempt.</summary>
    internal bool IsAfterRefusal()
    {
        if (this is not { Direction: SagaDirection.Forward, Attempts: 0, Round.IsAnyInDoubt: false, LastError: { } error }) return false;

        // A request that was not sent has an error without an attempt too. Only the history tells that from the error of a refusal.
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
    internal Refusal? CheckSize(string more = "") => Encoding.UTF8.GetByteCount(more) <= BytesLeft() ? null : DataTooLarge;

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

/// <summary>The reply of a step that was done, or the payload of a signal.</summary>
internal sealed record SagaResult(string Step, JsonText Value)
{
    /// <summary>Whether the step had nothing to change. What it found belongs to another caller, so the saga must not undo it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unchanged { get; init; }

    /// <summary>The hash of all data of the event that was this signal, with its undeclared members; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? EventHash { get; init; }

    /// <summary>The id of the event that was this signal; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? EventId { get; init; }
}

/// <summary>The final refusals of a step.</summary>
/// <param name="Count">How many had a code that is retried. The step's next request has this number in its id.</param>
/// <param name="Code">The code of the refusal after which the saga went on; null if it did not.</param>
internal readonly record struct StepRefusals(int Count, string? Code);
