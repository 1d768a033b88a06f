namespace Actors.Security;

/// <summary>The result of checking a token.</summary>
internal abstract record TokenCheck
{
    /// <summary>The token is valid.</summary>
    internal sealed record Accepted(Caller Caller) : TokenCheck;

    /// <summary>The token is not valid.</summary>
    /// <param name="Rule">Why, for the log. It describes the settings, so the caller does not get it.</param>
    internal sealed record Refused(string Rule) : TokenCheck
    {
        /// <summary>Whether the host's user was refused, and no token.</summary>
        internal bool IsOfUser { get; init; }
    }
}
