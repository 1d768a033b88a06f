namespace Actors.Hosting;

/// <summary>A rule for the start of a host. It runs before any service starts, writes nothing, and can run several times.</summary>
internal interface IStartCheck
{
    /// <summary>Returns a line for each fault, with what to do about it.</summary>
    IEnumerable<string> FindFaults();
}

/// <summary>A rule that applies only where <see cref="HostKinds.Of"/> returns <see cref="HostKind.Production"/>.</summary>
internal interface IProductionCheck : IStartCheck
{
    /// <summary>Returns what will probably fail later. It refuses no start, but is listed with the faults of one that is refused.</summary>
    IEnumerable<string> FindLikelyFaults() => [];
}
