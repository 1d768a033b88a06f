namespace Actors.Hosting;

/// <summary>The shares of the heap, from 0 to 1, at which <see cref="MemoryGuard"/> acts.</summary>
/// <param name="Limit">Above this, it frees memory.</param>
/// <param name="Target">It tries to get down to this.</param>
internal sealed record MemoryLimits(double Limit, double Target)
{
    /// <summary>Lower than Orleans' 80 and 75 %: a node fills a tenth of a small heap in the time that it takes to free memory.</summary>
    internal static MemoryLimits Default { get; } = new(0.6, 0.35);

    /// <summary>Above this, new work waits or is refused. The rest is for work in progress, for leases and for the collector.</summary>
    internal double Full => (Limit + 1) / 2;

    /// <summary>Above this, reads that are in progress are refused too.</summary>
    internal double Critical => (Full + 1) / 2;
}

/// <summary>The activations of a silo, which are a cache of the store.</summary>
internal interface IActivationCache
{
    MemoryLimits Limits { get; }

    /// <summary>Deactivates the grains that were idle longest, until at most a share of all is left or none is idle.</summary>
    /// <returns>Whether there are fewer than before.</returns>
    Task<bool> ShedAsync(double keep, CancellationToken cancellationToken);
}
