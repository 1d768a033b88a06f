using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Feed;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>
/// The stored form of a <see cref="SagaState"/>, which documents the members that both have. Earlier releases read and write these
/// members, so their names and meanings never change. No other file uses this type.
/// </summary>
internal sealed record SagaRow
{
    /// <summary>The format that a release must know to read the row; null for the first. It must stay the first member.</summary>
    public int? Format { get; init; }

    public required string Definition { get; init; }

    public required int DefinitionVersion { get; init; }

    /// <summary>The hash of the plan, with <see cref="SagaState.Renewals"/> behind it; see <see cref="LegacyPlanHashes"/>.</summary>
    public string PlanHash { get; init; } = "";

    public required long Start { get; init; }

    public long? CallerNonce { get; init; }

    public required JsonText Input { get; init; }

    public required string InputHash { get; init; }

    public required SagaStatus Status { get; init; }

    public required SagaDirection Direction { get; init; }

    public required int Cursor { get; init; }

    public string? Step { get; init; }

    public ImmutableArray<SagaResult> Results { get; init; } = [];

    public ImmutableArray<SagaResult> Signals { get; init; } = [];

    public ImmutableDictionary<string, StepRefusals>? Refusals { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OwnKeys { get; init; }

    public CausalChain? Chain { get; init; }

    public ParentLink? Parent { get; init; }

    public ImmutableSortedDictionary<string, ChildLink>? Children { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasChildren { get; init; }

    public ImmutableArray<SagaHold>? Holds { get; init; }

    public SagaWaitReason? AwaitedNews { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNews { get; init; }

    public ImmutableDictionary<string, SagaLoop>? Loops { get; init; }

    public ImmutableArray<string> Undo { get; init; } = [];

    public int Undone { get; init; }

    public int Attempts { get; init; }

    /// <summary>Whether all open requests are in doubt, except the steps in <see cref="StepsWithoutDoubt"/>.</summary>
    public bool InDoubt { get; init; }

    /// <summary>The items of the current batch that are in doubt even if <see cref="InDoubt"/> is false; null if there are none.</summary>
    public ImmutableSortedSet<int>? ItemsInDoubt { get; init; }

    /// <summary>The members of the current group that <see cref="InDoubt"/> does not apply to; null if there are none.</summary>
    public ImmutableSortedSet<int>? StepsWithoutDoubt { get; init; }

    public ImmutableSortedDictionary<string, int>? NewKeys { get; init; }

    public ImmutableSortedDictionary<string, string>? Fingerprints { get; init; }

    public ImmutableSortedDictionary<string, string>? KeyOwners { get; init; }

    public SagaRecovery? Recovery { get; init; }

    public required DateTimeOffset CallSince { get; init; }

    public TimeSpan? WaitTime { get; init; }

    public ImmutableDictionary<string, DateTimeOffset>? InProgressSince { get; init; }

    public SagaError? Cause { get; init; }

    public SagaError? LastError { get; init; }

    public string? Driver { get; init; }

    public int TakeOvers { get; init; }

    public DateTimeOffset? RetryAt { get; init; }

    public DateTimeOffset? DeadlineAt { get; init; }

    public string? LastAction { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    public required DateTimeOffset UpdatedAt { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? StatusSince { get; init; }

    public long Version { get; init; }

    /// <summary>Where 0.5.0 and earlier store the trace. It is only read.</summary>
    public string? Trace { get; init; }

    public Metadata? Metadata { get; init; }

    public DateTimeOffset? DueAt { get; init; }

    public ImmutableArray<string> Tags { get; init; } = [];

    public ImmutableArray<SagaHistoryEntry> History { get; init; } = [];

    private static SagaRow Of(SagaState saga)
    {
        // The row has no entry for a single step in doubt. It puts all steps in doubt, and names the exceptions.
        var round = saga.Round;
        var inDoubt = round.Others is RequestState.InDoubt || IndexesOf(round, areItems: false, areInDoubt: true) is not null;
        return new SagaRow
        {
            Format = FormatOf(saga),
            PlanHash = LegacyPlanHashes.Write(saga),
            InDoubt = inDoubt,
            ItemsInDoubt = IndexesOf(round, areItems: true, areInDoubt: true),
            StepsWithoutDoubt = inDoubt ? IndexesOf(round, areItems: false, areInDoubt: false) : null,

            Definition = saga.Definition,
            DefinitionVersion = saga.DefinitionVersion,
            Start = saga.Start,
            CallerNonce = saga.CallerNonce,
            Input = saga.Input,
            InputHash = saga.InputHash,
            Status = saga.Status,
            Direction = saga.Direction,
            Cursor = saga.Cursor,
            Step = saga.Step,
            Results = saga.Results,
            Signals = saga.Signals,
            Refusals = saga.Refusals,
            OwnKeys = saga.OwnKeys,
            Chain = saga.Chain,
            Parent = saga.Parent,
            Children = saga.Children,
            HasChildren = saga.HasChildren,
            Holds = saga.Holds,
            AwaitedNews = saga.AwaitedNews,
            HasNews = saga.HasNews,
            Loops = saga.Loops,
            Undo = saga.Undo,
            Undone = saga.Undone,
            Attempts = saga.Attempts,
            NewKeys = saga.NewKeys,
            Fingerprints = saga.Fingerprints,
            KeyOwners = saga.KeyOwners,
            Recovery = saga.Recovery,
            CallSince = saga.CallSince,
            WaitTime = saga.WaitTime,
            InProgressSince = saga.InProgressSince,
            Cause = saga.Cause,
            LastError = saga.LastError,
            Driver = saga.Driver,
            TakeOvers = saga.TakeOvers,
            RetryAt = saga.RetryAt,
            DeadlineAt = saga.DeadlineAt,
            LastAction = saga.LastAction,
            StartedAt = saga.StartedAt,
            UpdatedAt = saga.UpdatedAt,
            StatusSince = saga.StatusSince,
            Version = saga.Version,
            Metadata = saga.Metadata,
            DueAt = saga.DueAt,
            Tags = saga.Tags,
            History = saga.History,
        };
    }

    /// <summary>Returns the lowest format that keeps out the releases which would drop a member of this saga.</summary>
    private static int? FormatOf(SagaState saga) => saga switch
    {
        { NewKeys: not null } or { Metadata.Context: not null } when !saga.IsFinal() => 5,
        { Parent: not null } or { HasChildren: true } or { Holds: not null } => 4,

        // The number of refusals is a part of the request ids.
        { Refusals: not null } when !saga.IsFinal() => 3,
        _ => null,
    };

    /// <summary>Returns the indexes of the round's entries that match; null if there are none.</summary>
    private static ImmutableSortedSet<int>? IndexesOf(Round round, bool areItems, bool areInDoubt)
    {
        if (round.Entries.IsEmpty) return null;
        var indexes = round.Entries
            .Where(entry => entry.Key.IsItem == areItems && entry.Value == RequestState.Open(areInDoubt))
            .Select(entry => entry.Key.Index)
            .ToImmutableSortedSet();
        return indexes.IsEmpty ? null : indexes;
    }

    private SagaState ToState()
    {
        var (planHash, renewals) = LegacyPlanHashes.Read(PlanHash);
        return new SagaState
        {
            PlanHash = planHash,
            Renewals = renewals,
            Round = ToRound(),

            Definition = Definition,
            DefinitionVersion = DefinitionVersion,
            Start = Start,
            CallerNonce = CallerNonce,
            Input = Input,
            InputHash = InputHash,
            Status = Status,
            Direction = Direction,
            Cursor = Cursor,
            Step = Step,
            Results = Results,
            Signals = Signals,
            Refusals = Refusals,
            OwnKeys = OwnKeys,
            Chain = Chain,
            Parent = Parent,
            Children = Children,
            HasChildren = HasChildren,
            Holds = Holds,
            AwaitedNews = AwaitedNews,
            HasNews = HasNews,
            Loops = Loops,
            Undo = Undo,
            Undone = Undone,
            Attempts = Attempts,
            NewKeys = NewKeys,
            Fingerprints = Fingerprints,
            KeyOwners = KeyOwners,
            Recovery = Recovery,
            CallSince = CallSince,
            WaitTime = WaitTime,
            InProgressSince = InProgressSince,
            Cause = Cause,
            LastError = LastError,
            Driver = Driver,
            TakeOvers = TakeOvers,
            RetryAt = RetryAt,
            DeadlineAt = DeadlineAt,
            LastAction = LastAction,
            StartedAt = StartedAt,
            UpdatedAt = UpdatedAt,
            StatusSince = StatusSince,
            Version = Version,
            Metadata = Metadata ?? Metadata.Of(Trace, context: null),
            DueAt = DueAt,
            Tags = Tags,
            History = History,
        };
    }

    private Round ToRound()
    {
        ImmutableDictionary<Round.Member, RequestState> entries = [];
        foreach (var item in ItemsInDoubt ?? []) entries = entries.Add(Round.Member.Item(item), RequestState.InDoubt.Instance);
        foreach (var step in StepsWithoutDoubt ?? []) entries = entries.Add(Round.Member.Step(step), RequestState.NotSent.Instance);
        return new Round(RequestState.Open(InDoubt), entries);
    }

    /// <summary>Reads and writes a saga as its row.</summary>
    internal sealed class Converter : JsonConverter<SagaState>
    {
        public override SagaState? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
            => JsonSerializer.Deserialize<SagaRow>(ref reader, options)?.ToState();

        public override void Write(Utf8JsonWriter writer, SagaState value, JsonSerializerOptions options)
            => JsonSerializer.Serialize(writer, Of(value), options);
    }
}
