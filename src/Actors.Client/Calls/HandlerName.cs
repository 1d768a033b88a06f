using Actors.Security;

namespace Actors.Calls;

/// <summary>
/// The name of the subscriber in whose handler the current code runs. It is not the caller of all that the handler does: locks and
/// sessions belong to their caller, and the handlers of a process share them.
/// </summary>
internal static class HandlerName
{
    private static readonly AsyncLocal<string?> Current = new();

    /// <summary>Sets the name for the rest of the calling async method.</summary>
    internal static void Set(string name) => Current.Value = name;

    /// <summary>Makes the handler the caller for the rest of the calling async method, unless that has a caller.</summary>
    internal static void EnterAsCaller()
    {
        if (Current.Value is { } name && CalledBy.Current.Name is null) new CalledBy(name).Enter();
    }
}
