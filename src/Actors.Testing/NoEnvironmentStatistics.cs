using Orleans.Statistics;

namespace Actors.Testing;

/// <summary>
/// A single silo places nothing by its load. Orleans' own provider forces a garbage collection at each start, which stops all tests of
/// the process.
/// </summary>
internal sealed class NoEnvironmentStatistics : IEnvironmentStatisticsProvider
{
    public EnvironmentStatistics GetEnvironmentStatistics() => default;
}
