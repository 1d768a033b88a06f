namespace Actors.Hosting;

/// <summary>The keys of the services of the type <see cref="TimeProvider"/>, besides the host's own clock.</summary>
internal static class Clocks
{
    /// <summary>
    /// The clock of waits that only pace work or limit a call. It does not jump when a test host advances the host's clock, which would
    /// expire the calls that are in flight.
    /// </summary>
    internal const string Real = "actors-real";
}
