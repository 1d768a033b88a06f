using System.ComponentModel;

namespace Actors.Hosting;

[Obsolete("Use ISiloStoppingHandler."), EditorBrowsable(EditorBrowsableState.Never)]
public interface IBeforeSiloStops
{
    Task StopAsync(CancellationToken cancellationToken);
}
