using System.Text.Json.Serialization;
using Actors.Calls;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>Carries out one purge. Its key is a hash of the request and its id.</summary>
[Alias("Actors.Erasure.IPurgeGrain")]
internal interface IPurgeGrain : IRecordGrain
{
    /// <summary>Begins the purge unless it has begun, and waits a moment for its end.</summary>
    [Alias("Purge"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<PurgeReply> PurgeAsync(PurgeRequest request, CancellationToken cancellationToken);
}

/// <summary>What to purge: one record, the sagas of a filter, or all that has a tag.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Erasure.PurgeRequest")]
internal sealed record PurgeRequest
{
    /// <summary>The grain type, and the kind of the record of a purge.</summary>
    internal const string Kind = "purge";

    [Id(0)]
    public PurgeTarget? Target { get; init; }

    [Id(1)]
    public ListSagas? Sagas { get; init; }

    [Id(2)]
    public string? Reason { get; init; }

    /// <summary>Left out if it is null, because the key of a purge is a hash of this record's JSON.</summary>
    [Id(3), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Tag { get; init; }

    /// <summary>With <see cref="Sagas"/>: those that have ended after this time are left, and count as unfinished.</summary>
    [Id(4), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? EndedBy { get; init; }

    /// <summary>For a dry run: it is refused as the purge would be, and otherwise does nothing.</summary>
    [Id(5), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyChecks { get; init; }
}

/// <summary>The record of an entity or a saga.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Erasure.PurgeTarget")]
internal sealed record PurgeTarget([property: Id(0)] string Kind, [property: Id(1)] string Key);

/// <summary>The result, or a refusal. With neither, the purge is still under way.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Erasure.PurgeReply")]
internal sealed record PurgeReply([property: Id(0)] PurgeResult? Result = null, [property: Id(1)] Refusal? Refusal = null);
