using Actors.Leases;

namespace Actors.Sessions;

/// <summary>The limits of requests to sessions.</summary>
internal static class SessionRules
{
    /// <summary>The longest wait of one call. Callers that wait longer call again.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Returns what is wrong with the command, or null.</summary>
    public static Refusal? Validate(OpenSession command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return LeaseRules.ValidateText("owner", command.Owner, 1, LeaseRules.TextLengthMax)
            ?? LeaseRules.ValidateTtl(command.Ttl) ?? LeaseRules.ValidateMetadata(command.Metadata);
    }

    /// <summary>Returns what is wrong with a session's id, or null.</summary>
    public static Refusal? ValidateName(string? id) => Names.Validate("session id", id);
}
