using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// Tells a decision which open requests may have left although the saga does not have their outcomes. Only the activation that drives
/// the saga knows that. See Execution/README.md.
/// </summary>
/// <param name="Requests">The requests that have left; null if that is not known.</param>
internal sealed record InFlight(ImmutableList<SagaRequest>? Requests)
{
    /// <summary>Another activation drives the saga, and may have sent any open request.</summary>
    internal static InFlight Unknown { get; } = new(Requests: null);

    internal static InFlight None { get; } = new([]);
}
