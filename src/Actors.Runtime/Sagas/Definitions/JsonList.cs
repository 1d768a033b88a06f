using System.Collections.Immutable;
using System.Text.Json;

namespace Actors.Sagas.Definitions;

/// <summary>The list of a loop in JSON: a placeholder for an array.</summary>
internal sealed class JsonList(string step, DefinitionPart part, PlaceholderScope scope)
{
    internal Placeholder Source { get; } = new Templates(scope).Whole(part, PlaceholderUse.List);

    /// <exception cref="DefinitionException">The value is missing.</exception>
    /// <exception cref="LoopListException">The value cannot be used.</exception>
    internal ImmutableArray<LoopItem> Read(SagaValues values)
    {
        var list = Source.Read(values);
        if (list.ValueKind != JsonValueKind.Array) return LoopItem.ListOf(step, list: null);

        // The items of a secret are secrets.
        var items = LoopItem.ListOf(step, list.EnumerateArray().Select(item => item.GetRawText()));
        return Source.IsSecret(values) ? [.. items.Select(item => item with { Json = ReplySecrets.MarkWhole(item.Json) })] : items;
    }
}
