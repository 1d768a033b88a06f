using System.ComponentModel;
using Actors.Compatibility;

namespace Actors.Commands;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CommandAliases
{
    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(this CommandReply.Done done, out string body, out long version, out bool replayed)
    {
        body = done.Body;
        version = done.Version;
        replayed = done.Replayed;
    }
}

[Obsolete("Use WireNames."), EditorBrowsable(EditorBrowsableState.Never)]
public static class CommandNames
{
    // Grains compare it with the name that arrives, so it is the name that this build sends.
    public static string Of(Type command) => WireNames.Of(command);

    public static string Kebab(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return LegacyNames.Kebab(name);
    }
}
