using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>The record of a saga.</summary>
internal sealed record SagaState
{
    private const int HistoryMax = 200;

    internal static RecordType<SagaState> Type { get; } = new()
    {
        Facets = SagaDescriptions.Facets,
        SortKey = saga => StoredStarts.Of(saga.StartedAt),
        Upgrade = LegacySagas.Upgrade,
        KnowsThirdFormat = true,

        // After these ends nothing depends on the loops. Of a terminated saga, they tell which items were left done.
        NeedsSecondFormat = saga => saga is { Loops: not null, Status: not (SagaStatus.Completed or SagaStatus.Compensated) },
    };

    // Together these keep the record well below its limit, so that there is always room to say that the saga is stuck, and to cancel it.
    private const int HistoryDetailsMax = 20_000;
    internal const int DataBytesMax = 512 * 1024;

    /// <summary>Release 0.3.0 would drop the refusals, which are part of request ids. It must be the first member of the row.</summary>
    [JsonPropertyOrder(-1)]
    public int? Format => Refusals is null || IsFinal() ? null : 3;

    public required string Definition { get; init; }

    /// <summary>The version of the definition that the saga was started with.</summary>
    public required int DefinitionVersion { get; init; }

    /// <summary>The hash of that version's steps.</summary>
    [JsonIgnore]
    public string PlanHash { get; init; } = "";

    /// <summary>Tells the saga from all others with the same id; see <see cref="SagaNonces"/>. Callers must never see it.</summary>
    public required long Start { get; init; }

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

    /// <summary>The loops that have stored their list, by step; null if there are none.</summary>
    public ImmutableDictionary<string, SagaLoop>? Loops { get; init; }

    /// <summary>The steps to undo, in order. It is decided when the saga begins to compensate, and does not change after that.</summary>
    public ImmutableArray<string> Undo { get; init; } = [];

    /// <summary>How many steps of <see cref="Undo"/> were undone.</summary>
    public int Undone { get; init; }

    /// <summary>The number of attempts of the current call. Not every attempt is stored.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// Whether an attempt of the current call may have been executed, or may still be in progress. In a loop: of every item of the batch.
    /// </summary>
    public bool InDoubt { get; init; }

    /// <summary>The items of the current batch that are in doubt because of their own attempts; null if there are none.</summary>
    public ImmutableSortedSet<int>? ItemsInDoubt { get; init; }

    /// <summary>
    /// Since when the current call may have been executed, or the step that it undoes if that is in doubt. The target must have kept its
    /// receipt since then.
    /// </summary>
    public required DateTimeOffset CallSince { get; init; }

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

    internal StepRefusals RefusalsOf(string? step) => step is null ? default : Refusals?.GetValueOrDefault(step) ?? default;

    /// <summary>Whether a call can be in progress that the record does not tell of. Only a driver makes calls.</summary>
    internal bool MayBeCalling() => Driver is not null && RetryAt is null;

    internal bool IsInDoubt(int item) => ItemsInDoubt?.Contains(item) is true;

    /// <summary>Whether the current call, or that of any item of the batch, may have been executed.</summary>
    internal bool IsAnyInDoubt() => InDoubt || ItemsInDoubt is { IsEmpty: false };

    /// <summary>The number in the request ids of the saga's steps, or of its undos.</summary>
    internal long NonceOf(bool undo) => undo || Direction == SagaDirection.Forward ? Start - Renewals : Start;

    /// <summary>The result of a step as JSON text; null if it was not done.</summary>
    internal string? ResultOf(string step) => Results.FirstOrDefault(result => result.Step == step)?.Value.Text;

    /// <summary>Returns a refusal if the input, the results and the signals are too large, together with more JSON text, or null.</summary>
    internal Refusal? CheckSize(string more = "")
        => Encoding.UTF8.GetByteCount(more) <= BytesLeft()
            ? null
            : new Refusal(ActorsErrorCode.TooLarge, $"The input, results and signals of a saga can have at most {DataBytesMax} bytes together. Use ids instead of large values.");

    /// <summary>How much more data the saga can store. The lists of its loops count too.</summary>
    internal int BytesLeft()
    {
        var values = Results.Concat(Signals).Select(one => one.Value.Text).Append(Input.Text).Sum(Encoding.UTF8.GetByteCount);
        return DataBytesMax - values - (Loops?.Values.Sum(loop => loop.Bytes()) ?? 0);
    }

    /// <summary>Whether a step, or an item of it, was done but had nothing to change.</summary>
    internal bool WasUnchanged(string step, int? item = null) => item is null
        ? Results.Any(result => result.Step == step && result.Unchanged)
        : LoopOf(step)!.Statuses[item.Value] == ItemStatus.Unchanged;

    /// <summary>Whether the last attempt of the current step or undo has failed, as far as attempts are stored, and another one follows.</summary>
    internal bool IsRetrying() => (Attempts > 0 || LastError is not null) && Status is SagaStatus.Running or SagaStatus.Compensating;

    internal bool IsFinal() => Status is SagaStatus.Completed or SagaStatus.Compensated or SagaStatus.Terminated;

    /// <summary>The input, the results and the items of the current loop, as JSON text.</summary>
    internal IEnumerable<string> Values() => Results.Select(result => result.Value)
        .Concat(LoopOf(Step)?.Results ?? [])
        .Concat(LoopOf(Step)?.Items ?? [])
        .Append(Input)
        .Select(value => value.Text);

    /// <summary>What the definition's code can use to make commands.</summary>
    internal SagaContext ToContext(string id) => new(
        id, Input.Text, Results.ToImmutableDictionary(result => result.Step, result => result.Value.Text, StringComparer.Ordinal), Cause)
    {
        Refusals = RefusalsOf(Step).Count,
        Refused = (Refusals ?? []).Where(one => one.Value.Code is not null).ToImmutableDictionary(one => one.Key, one => one.Value.Code!),
    };

    /// <summary>Returns the state with one more entry in the history. A full one drops its oldest entry after the start.</summary>
    internal SagaState AddHistory(
        Moment now,
        string op,
        string outcome,
        string? step = null,
        int attempt = 0,
        string? code = null,
        string? detail = null,
        string? by = null,
        int? item = null)
    {
        var entry = new SagaHistoryEntry
        {
            At = now.Utc,
            Op = op,
            Outcome = outcome,
            Step = step,
            Attempt = attempt,
            Code = code,
            Detail = detail,
            By = by,
            Item = item,
        };
        var history = History.Add(entry);
        while (history.Length > HistoryMax || history.Sum(one => one.Detail?.Length) > HistoryDetailsMax)
        {
            history = history.RemoveAt(history[0].Op == "start" ? 1 : 0);
        }

        return this with { History = history };
    }

    /// <summary>
    /// The hash of an input as it was sent. It tells a repeated start from one with different input. Members that are null are ignored: a
    /// newer .NET caller sends null for an optional member that an older one does not know.
    /// </summary>
    internal static string HashOf(string input) => RequestIdentity.HashOf("start", input, omitsNulls: true).ToString("N");
}

/// <summary>JSON text that is stored as JSON and not as a string.</summary>
[JsonConverter(typeof(Converter))]
internal readonly record struct JsonText(string Text)
{
    private sealed class Converter : JsonConverter<JsonText>
    {
        public override JsonText Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            using var document = JsonDocument.ParseValue(ref reader);
            return new JsonText(document.RootElement.GetRawText());
        }

        public override void Write(Utf8JsonWriter writer, JsonText value, JsonSerializerOptions options) => writer.WriteRawValue(value.Text);
    }
}
