namespace Actors.Feed;

/// <summary>
/// Creates and reads the ids of events. Assemblies that also see the store must use this class, because the store has its own
/// <see cref="EventIdLayout"/>, and that name is ambiguous there.
/// </summary>
internal static class EventIds
{
    /// <inheritdoc cref="EventIdLayout.CreateId"/>
    internal static Guid Create(int hops, bool hasEnvelope = false, int width = 1)
        => new EventIdLayout(hops, width > 1 ? width : null, hasEnvelope).CreateId();

    internal static bool HasEnvelope(Guid id) => EventIdLayout.Read(id) is { HasEnvelope: true };

    /// <summary>Whether the id is that of a published event whose name alone gives its type.</summary>
    internal static bool IsPublishedWithoutEnvelope(Guid id) => EventIdLayout.Read(id) is { Hops: 0, HasEnvelope: false };

    internal static int HopsOf(Guid id) => EventIdLayout.Read(id)?.Hops ?? 0;

    internal static int WidthOf(Guid id) => EventIdLayout.Read(id)?.Width ?? 1;
}
