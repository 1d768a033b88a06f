using System.Collections.Immutable;
using Actors.Commands;
using Actors.Leases;

namespace Actors.Sagas.Targets;

/// <summary>A saga, as other sagas see it. Every call can be repeated.</summary>
[Alias("Actors.Sagas.IRelatedSagaGrain")]
internal interface IRelatedSagaGrain : IGrainWithStringKey
{
    /// <summary>Starts, cancels or terminates the parent's child, and says what has become of it.</summary>
    [Alias("AskChild")]
    Task<CommandReply> AskChildAsync(ChildRequest request, CancellationToken cancellationToken);

    /// <summary>Makes the saga ask its children or its lock again. Returns when that is durable.</summary>
    [Alias("AskAgain")]
    Task AskAgainAsync(CancellationToken cancellationToken);

    /// <summary>Returns what the saga holds and waits for; null if it has ended or does not exist.</summary>
    [Alias("FindWaits")]
    Task<SagaWaits?> FindWaitsAsync(CancellationToken cancellationToken);
}

/// <summary>What a parent wants of its child.</summary>
/// <param name="Parent">The parent's request.</param>
/// <param name="Stop">Cancel or terminate; null to let the child run.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.ChildRequest")]
internal sealed record ChildRequest([property: Id(0)] ParentLink Parent, [property: Id(1)] SagaVerb? Stop)
{
    /// <summary>The start of a child that does not exist; null if it is to be stopped.</summary>
    [Id(2)]
    public StartSaga? Start { get; init; }

    /// <summary>The restore in whose lost time the child may have run; null if there is none.</summary>
    [Id(3)]
    public LostTime? Lost { get; init; }

    /// <summary>Whether the parent is a class, which reads the child's results as .NET types.</summary>
    [Id(4)]
    public bool ReadsTypes { get; init; }
}

/// <summary>The part of a parent's <see cref="SagaRecovery"/> that applies to a child. A review of the parent does not.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.LostTime")]
internal sealed record LostTime([property: Id(0)] long Epoch, [property: Id(1)] DateTimeOffset Since);

/// <summary>The edges of a saga in the graph of who waits for whom.</summary>
/// <param name="Claims">The ids of the claims that it has not given up.</param>
/// <param name="Awaited">The claim whose grant it has not stored, or null.</param>
/// <param name="Children">The children that may be running.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaWaits")]
internal sealed record SagaWaits(
    [property: Id(0)] ImmutableArray<string> Claims,
    [property: Id(1)] LockClaim? Awaited,
    [property: Id(2)] ImmutableArray<SagaAddress> Children)
{
    /// <summary>The <see cref="ParentLink.Request"/> that has started the saga; null if it is no child.</summary>
    [Id(3)]
    public string? StartedBy { get; init; }

    internal static SagaWaits? Of(SagaState? saga)
    {
        if (saga is null || saga.IsFinal()) return null;
        return new SagaWaits(
            [.. SagaHolds.Live(saga).Select(hold => hold.Claim.Id)],
            SagaHolds.Live(saga).FirstOrDefault(hold => hold.Token is null)?.Claim,
            [.. saga.Children?.Values.Select(child => new SagaAddress(child.Kind, child.Id)) ?? []])
        {
            StartedBy = saga.Parent?.Request,
        };
    }
}

/// <summary>The kind and the key of a saga's record.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaAddress")]
internal sealed record SagaAddress([property: Id(0)] string Kind, [property: Id(1)] string Id)
{
    public override string ToString() => $"{Kind[SagaKeys.KindPrefix.Length..]}/{Id}";
}
