using System.Collections.Immutable;

namespace Actors.Erasure;

/// <summary>Knows the tags of the job or saga whose method is running, so that the method does not cancel itself by a purge.</summary>
internal static class CallingWork
{
    private static readonly AsyncLocal<IReadOnlyList<string>?> Tags = new();

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static void Enter(ImmutableArray<string> tags) => Tags.Value = tags.IsEmpty ? null : tags;

    internal static Refusal? RefusePurge(string tag)
    {
        if (Tags.Value?.Contains(tag) is not true) return null;
        return new Refusal(
            ActorsErrorCode.InvalidRequest,
            $"The job or saga that calls the purge has the tag '{tag}' itself, so it would be cancelled halfway. Nothing was changed. "
            + "Start it without that tag. If the tag comes from the context, remove the value first with ActorsContext.Set(name, null).");
    }
}
