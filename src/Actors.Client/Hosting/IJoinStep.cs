namespace Actors.Hosting;

/// <summary>
/// Calls grains before this process does any work. It runs right after Orleans has started, and in a silo that joins running ones also
/// before it becomes active. The two runs never overlap.
/// </summary>
internal interface IJoinStep
{
    Task RunAsync(CancellationToken cancellationToken);
}
