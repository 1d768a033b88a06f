namespace Actors.Jobs;

/// <summary>What an enqueue does to the run that waits under its key. It is stored.</summary>
internal enum KeyRule
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    Keep = 1,

    Replace = 2,
}
