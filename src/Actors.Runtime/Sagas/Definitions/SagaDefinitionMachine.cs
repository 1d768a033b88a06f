using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Sagas.Definitions;

/// <summary>Decides which versions a definition in JSON has. Pure.</summary>
internal static class SagaDefinitionMachine
{
    // Every start of a saga reads the record.
    private const int VersionsMax = 1000;

    public static Decision<SagaDefinitionState, SagaDefinitionReply> Define(RecordImage<SagaDefinitionState> image, SagaPlan plan, string document)
    {
        var hashes = image.State?.Hashes ?? ImmutableSortedDictionary<int, string>.Empty;
        if (hashes.TryGetValue(plan.Version, out var hash))
        {
            return hash == plan.Hash
                ? Decide.Keep<SagaDefinitionState, SagaDefinitionReply>(new SagaDefinitionReply.Done(plan, document))
                : Refuse(ActorsErrorCode.SagaDefinitionConflict, $"Version {plan.Version} has different content, and sagas may use it. Use a version above {hashes.Keys.Last()}.");
        }

        if (hashes.Count >= VersionsMax)
        {
            return Refuse(ActorsErrorCode.TooLarge, $"The definition has {VersionsMax} versions, which is the maximum. Delete old ones.");
        }

        return Decide.Write<SagaDefinitionState, SagaDefinitionReply>(
            new SagaDefinitionState(hashes.Add(plan.Version, plan.Hash)),
            new SagaDefinitionReply.Done(plan, document, Created: true),
            [new RecordEvent("saga-defined", new SagaDefined(plan.Version, plan.Hash))]);
    }

    /// <summary>Removes a version if it has this hash. Replies whether it did. Its document stays, for the sagas that name it.</summary>
    public static Decision<SagaDefinitionState, bool> Delete(RecordImage<SagaDefinitionState> image, int version, string hash)
    {
        if (image.State is not { } state || state.Hashes.GetValueOrDefault(version) != hash)
        {
            return Decide.Keep<SagaDefinitionState, bool>(false);
        }

        // Every build takes the last version of a record for the newest, so there must be no record without one.
        var rest = state.Hashes.Remove(version);
        ImmutableArray<RecordEvent> events = [new RecordEvent("saga-definition-deleted", new SagaDefined(version, hash))];
        if (rest.IsEmpty) return Decide.Remove<SagaDefinitionState, bool>(true, events);
        return Decide.Write(new SagaDefinitionState(rest), true, events);
    }

    private static Decision<SagaDefinitionState, SagaDefinitionReply> Refuse(ActorsErrorCode code, string detail)
        => Decide.Keep<SagaDefinitionState, SagaDefinitionReply>(new SagaDefinitionReply.Refused(new Refusal(code, detail)));

    private sealed record SagaDefined(int Version, string Hash);
}

/// <summary>The record of a definition in JSON: the hashes of its documents, by version.</summary>
internal sealed record SagaDefinitionState(ImmutableSortedDictionary<int, string> Hashes)
{
    internal static RecordType<SagaDefinitionState> Type { get; } = new();
}

/// <summary>The record of a document. Its key is its hash.</summary>
internal sealed record SagaDocument(string Text)
{
    internal static RecordType<SagaDocument> Type { get; } = new();
}
