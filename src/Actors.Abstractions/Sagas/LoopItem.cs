using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>An item of a loop.</summary>
/// <param name="Index">Its place in the list, from 0.</param>
/// <param name="Json">The item as JSON text.</param>
internal sealed record LoopItem(int Index, string Json)
{
    /// <summary>Checks and numbers the list of a loop. It stops reading at the limit, so the list may be endless.</summary>
    /// <param name="step">The name of the loop.</param>
    /// <param name="list">The items as JSON text; null if there is no list.</param>
    /// <exception cref="LoopListException">The list cannot be used.</exception>
    internal static ImmutableArray<LoopItem> ListOf(string step, IEnumerable<string>? list)
    {
        if (list is null)
        {
            throw new LoopListException(
                SagaErrorCodes.InvalidItems, $"The list of the step '{step}' is null or not an array. Use an array, which can be empty.");
        }

        ImmutableArray<LoopItem> items = [.. list.Take(SagaRules.ItemsMax + 1).Select((json, index) => new LoopItem(index, json))];
        if (items.Length > SagaRules.ItemsMax)
        {
            throw new LoopListException(
                SagaErrorCodes.TooManyItems,
                $"The list of the step '{step}' has more than {SagaRules.ItemsMax} items. Divide it among several sagas.");
        }

        if (items.FirstOrDefault(item => item.Json == "null") is not { } missing) return items;
        throw new LoopListException(SagaErrorCodes.InvalidItems, $"Item {missing.Index} of the step '{step}' is null. Remove it.");
    }
}

/// <summary>The list of a loop cannot be used.</summary>
internal sealed class LoopListException(string code, string message) : Exception(message)
{
    /// <summary>One of <see cref="SagaErrorCodes"/>.</summary>
    internal string Code => code;

    /// <summary>The refusal of an input that makes such a list.</summary>
    internal Refusal ToRefusal()
        => new(code == SagaErrorCodes.TooManyItems ? ActorsErrorCode.TooLarge : ActorsErrorCode.InvalidRequest, Message);
}
