namespace Actors.Hosting;

/// <summary>Tells the background work in a silo's process whether its store is paused. A process without a silo has none.</summary>
internal interface IStorePause
{
    bool IsPaused { get; }
}
