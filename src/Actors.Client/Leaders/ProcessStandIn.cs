namespace Actors.Leaders;

/// <summary>Is registered where several hosts share a process, as the silos of a test cluster do.</summary>
/// <param name="End">Ends this host, where its process would exit.</param>
internal sealed record ProcessStandIn(Action End);
