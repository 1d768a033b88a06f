using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>Lists and counts sagas.</summary>
[Alias("Actors.Sagas.ISagaIndexGrain")]
internal interface ISagaIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of sagas.</summary>
    [Alias("List")]
    Task<Page<SagaDescription>> ListAsync(ListSagas request, CancellationToken cancellationToken);

    /// <summary>Counts the sagas that match, for each of the requested statuses. The request's cursor and limit are ignored.</summary>
    [Alias("Count")]
    Task<Page<SagaCount>> CountAsync(ListSagas request, CancellationToken cancellationToken);

    /// <summary>Returns the store's time for <see cref="ListSagas.AsOf"/>. Read it before the count that it stands for.</summary>
    [Alias("ReadClock")]
    Task<DateTimeOffset> ReadClockAsync(CancellationToken cancellationToken);

    /// <summary>Returns the saga classes of the called silo and the newest version of each definition in JSON, by name, the newest version first.</summary>
    [Alias("ListDefinitions")]
    Task<Page<SagaDefinitionDescription>> ListDefinitionsAsync(CancellationToken cancellationToken);
}

/// <summary>Which sagas to list or count. A saga must meet all conditions.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.ListSagas")]
public sealed record ListSagas
{
    [NonSerialized]
    private readonly PrefixUse _prefixUse;

    /// <summary>The definition's name; null for any definition.</summary>
    [Id(0)]
    public string? Definition { get; init; }

    /// <summary>One of these statuses; empty for any status.</summary>
    [Id(1)]
    public ImmutableArray<SagaStatus> Statuses { get; init; } = [];

    /// <summary>The current step; null for no condition. Sagas that have ended are at no step.</summary>
    [Id(2)]
    public string? Step { get; init; }

    /// <summary>A tag that the saga was started with; null for no condition.</summary>
    [Id(3)]
    public string? Tag { get; init; }

    /// <summary>The page size, 1 to 1,000. Default: 100.</summary>
    [Id(4)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page; null for the first page.</summary>
    [Id(5)]
    public string? Cursor { get; init; }

    /// <summary>A prefix of the id, or "" for all. A purge refuses a prefix that was set to "" or null: leave it out instead.</summary>
    [Id(6)]
    public string Prefix
    {
        get;
        init
        {
            field = value;
            _prefixUse = new PrefixUse(IsSet: true);
        }
    } = "";

    /// <summary>Whether to leave out the inputs and results, which can be large or confidential. Default: false.</summary>
    [Id(7)]
    public bool IsSummary { get; init; }

    /// <summary>Whether to find only sagas that retry a failed step or undo. Default: false.</summary>
    /// <remarks>It also finds sagas whose call is held back, or whose service is still working.</remarks>
    [Id(8)]
    public bool IsRetrying { get; init; }

    /// <summary>
    /// The order. Default: null, by definition and id. Any other order needs <see cref="IsSummary"/>. An order by the last progress has one
    /// page only, and is refused if more than 10,000 sagas match.
    /// </summary>
    [Id(9)]
    public SagaOrder? Order { get; init; }

    /// <summary>The code of the saga's error; null for no condition.</summary>
    [Id(10)]
    public string? Code { get; init; }

    /// <summary>Only sagas that were started at this time or later, by the database's clock; null for no condition.</summary>
    [Id(11)]
    public DateTimeOffset? StartedFrom { get; init; }

    /// <summary>Only sagas that were started before this time, by the database's clock; null for no condition.</summary>
    [Id(12)]
    public DateTimeOffset? StartedBefore { get; init; }

    /// <summary>Only sagas that are known to have met the conditions at this time too; null for no condition.</summary>
    [Id(74)]
    internal DateTimeOffset? AsOf { get; init; }

    /// <summary>For changes of many sagas. A prefix that was set to nothing is probably an unset variable, and would match all.</summary>
    internal Refusal? RefuseEmptyPrefix()
    {
        if (!_prefixUse.IsSet || !string.IsNullOrEmpty(Prefix)) return null;
        const string Detail = "'prefix' is empty, so it would match all ids. Nothing was changed. Give it a value or leave it out.";
        return new Refusal(ActorsErrorCode.InvalidRequest, Detail);
    }

    /// <summary>All values are equal, so that filters with the same conditions stay equal.</summary>
    private readonly record struct PrefixUse(bool IsSet)
    {
        public bool Equals(PrefixUse other) => true;

        public override int GetHashCode() => 0;
    }
}

/// <summary>An order of sagas.</summary>
[GenerateSerializer, Alias("Actors.Sagas.SagaOrder")]
public enum SagaOrder
{
    /// <summary>Unknown. Never requested.</summary>
    Unknown = 0,

    /// <summary>The saga that was started first comes first.</summary>
    StartedFirst = 1,

    /// <summary>The saga that was started last comes first.</summary>
    StartedLast = 2,

    /// <summary>The saga that has not made progress for the longest time comes first.</summary>
    UpdatedFirst = 3,

    /// <summary>The saga that made progress last comes first.</summary>
    UpdatedLast = 4,
}

/// <summary>The number of sagas that have the same status.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaCount")]
public sealed record SagaCount([property: Id(0)] SagaStatus Status, [property: Id(1)] long Count);
