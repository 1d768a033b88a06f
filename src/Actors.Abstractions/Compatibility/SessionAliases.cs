using System.ComponentModel;
using Actors.Records;

namespace Actors.Sessions;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SessionAliases
{
    extension(SessionRules)
    {
        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(OpenSession command) => SessionRules.Validate(command);
    }
}

[Obsolete("Use GrainTypes.Session and SessionRules.ValidateName."), EditorBrowsable(EditorBrowsableState.Never)]
public static class SessionName
{
    public const string Kind = GrainTypes.Session;

    public static Refusal? Refuse(string? id) => SessionRules.ValidateName(id);
}
