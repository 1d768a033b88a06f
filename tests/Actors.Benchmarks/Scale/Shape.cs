namespace Actors.Benchmarks.Scale;

/// <summary>A cluster and its load: everything that the model may know.</summary>
/// <param name="Silos">How many silos.</param>
/// <param name="Databases">How many databases, each on its own server.</param>
/// <param name="IsPlaced">Whether each counter is on a silo that serves its database, and not on the silo of its gateway.</param>
/// <param name="Rate">Additions per second that are offered.</param>
internal sealed record Shape(int Silos, int Databases, bool IsPlaced, double Rate)
{
    /// <summary>The commit queues that get writes.</summary>
    internal int Queues => IsPlaced ? Math.Max(Silos, Databases) : Silos * Databases;

    /// <summary>The share of the calls that their gateway forwards to another silo.</summary>
    internal double Forwarded => IsPlaced ? 1 - (1.0 / Silos) : 0;
}
