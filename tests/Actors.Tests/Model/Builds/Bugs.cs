using System.Collections.Concurrent;

namespace Actors.Tests.Model.Builds;

/// <summary>
/// The handlers that throw at the moment. Handlers have no services, so this is static, and each history has its own names.
/// </summary>
internal static class Bugs
{
    /// <summary>A token for which every handler throws.</summary>
    internal const string Poison = "poison";

    private static readonly ConcurrentDictionary<string, bool> Throwing = new();

    internal static void Add(string name) => Throwing[name] = true;

    internal static void Fix(string name) => Throwing.TryRemove(name, out _);

    internal static bool Has(string name) => Throwing.ContainsKey(name);

    /// <summary>The message quotes personal data, as real ones do.</summary>
    internal static void ThrowIfAny(string name, string token = "", string holder = "")
    {
        if (token == Poison || Has(name)) throw new InvalidOperationException($"No booking for {holder}.");
    }
}
