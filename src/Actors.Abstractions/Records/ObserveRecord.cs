namespace Actors.Records;

/// <summary>Asks a grain for its record, at once or when it has changed.</summary>
/// <param name="SeenVersion">The version that the caller has, or 0 if it has seen that there is none. Null for a linearizable read.</param>
[GenerateSerializer, Immutable, Alias("Actors.Records.ObserveRecord")]
internal sealed record ObserveRecord([property: Id(0)] long? SeenVersion)
{
    /// <summary>How long a grain waits for a change. It must be shorter than Orleans' response timeout.</summary>
    internal static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);
}
