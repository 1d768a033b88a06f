using System.ComponentModel;

namespace Actors;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NameAliases
{
    extension(Names)
    {
        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(string what, string? name) => Names.Validate(what, name);

        [Obsolete("Use ValidateType."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseType(string what, string? name) => Names.ValidateType(what, name);
    }
}
