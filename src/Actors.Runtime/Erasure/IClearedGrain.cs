using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>A grain whose record a purge can clear: an entity, a saga or a schedule.</summary>
[Alias("Actors.Erasure.IClearedGrain")]
internal interface IClearedGrain : IGrainWithStringKey
{
    /// <summary>Removes the contents of the record, once for each purge.</summary>
    [Alias("Clear")]
    Task<Clearing> ClearAsync(ClearRecord request, CancellationToken cancellationToken);
}

/// <summary>Asks a grain to clear its record.</summary>
/// <param name="Purge">The key of the purge.</param>
/// <param name="SkipsPurged">Whether a saga that another purge has cleared is left out.</param>
[GenerateSerializer, Immutable, Alias("Actors.Erasure.ClearRecord")]
internal sealed record ClearRecord([property: Id(0)] string Purge, [property: Id(1)] bool SkipsPurged)
{
    private static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    /// <summary>The tenant that purges, or null. Another tenant's record is left as it is.</summary>
    [Id(2)]
    public string? Tenant { get; init; }

    /// <summary>The id of the receipt that the cleared record gets.</summary>
    internal string RequestId => $"{PurgeRequest.Kind}/{Purge}";

    /// <summary>Makes a decision durable, in a commit that it shares with no command, and with an event that silos can see.</summary>
    internal Task<Clearing> CommitAsync<TState>(
        RecordCell<TState> cell, Func<RecordImage<TState>, Moment, Decision<TState, Clearing>> decide)
        where TState : class
    {
        // The reply is stored in an array, which gets no mark. So a later purge leaves it for a repeat of this one.
        var identity = new RequestIdentity<Clearing>(
            RequestId,
            RequestIdentity.HashOf(PurgeRequest.Kind, body: null),
            Retention,
            Write: clearing => StateJson.Write(new[] { clearing }),
            Read: receipt => StateJson.Read<Clearing[]>(receipt.Reply)[0]);
        var marker = new RecordEvent(StoreEraser.PurgedType, new Dictionary<string, string>());
        return cell.ExecuteAsync(DecideOnOwn, identity);

        // The purge has left its caller's context, so that its events do not name the tenant.
        Decision<TState, Clearing> DecideOnOwn(RecordImage<TState> image, Moment now)
            => cell.Type.IsForeign(image.State, Tenant) ? Decide.Keep<TState, Clearing>(new Clearing()) : Mark(decide(image, now));

        Decision<TState, Clearing> Mark(Decision<TState, Clearing> decision)
            => decision with { CommitsAlone = true, Events = [marker, .. decision.Events] };
    }
}

/// <summary>What clearing a record has done.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Erasure.Clearing")]
internal sealed record Clearing
{
    /// <summary>The version of its commit; 0 if the record was left as it is.</summary>
    [Id(0)]
    public long Version { get; init; }

    /// <summary>Whether the record existed.</summary>
    [Id(1)]
    public bool Existed { get; init; }

    /// <summary>The marks that the receipts of a saga's steps have.</summary>
    [Id(2)]
    public ImmutableArray<string> Steps { get; init; } = [];

    /// <summary>Whether it is a saga that has not ended, or the child of one.</summary>
    [Id(3)]
    public bool IsUnfinished { get; init; }

    /// <summary>The tag of a saga's children, which are purged with it; null if it has none.</summary>
    [Id(4)]
    public string? ChildTag { get; init; }
}
