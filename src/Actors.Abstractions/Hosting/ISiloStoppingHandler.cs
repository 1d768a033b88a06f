namespace Actors.Hosting;

/// <summary>
/// Runs when the silo in this process is about to stop, but still accepts calls. Register it as a service under this type in a process that
/// calls <c>AddActors</c>. The order of registration does not matter.
/// </summary>
internal interface ISiloStoppingHandler
{
    /// <summary>Called when the silo is about to stop. The silo waits for the result.</summary>
    /// <param name="cancellationToken">Cancelled when the host's shutdown timeout is over.</param>
    Task StopAsync(CancellationToken cancellationToken);
}
