namespace Actors.Storage;

/// <summary>A database whose driver takes long to compile at its first use.</summary>
internal interface IWarmedDatabase
{
    /// <summary>Whether the server may be reached before the host's services have started.</summary>
    bool MayConnect { get; }

    /// <summary>Runs the driver's code once. It changes nothing, reads none of our tables, and keeps no connection.</summary>
    Task WarmUpAsync(CancellationToken cancellationToken);
}
