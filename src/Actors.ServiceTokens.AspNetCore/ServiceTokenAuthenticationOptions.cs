using Microsoft.AspNetCore.Authentication;

namespace Actors;

/// <summary>Options of the authentication scheme for service tokens.</summary>
public sealed class ServiceTokenAuthenticationOptions : AuthenticationSchemeOptions
{
    /// <summary>The name of the scheme, unless you choose another.</summary>
    public const string DefaultScheme = "ServiceToken";

    /// <summary>
    /// Whether to refuse a token that any instance of this service has accepted before. Each request then costs a write in Actors.
    /// Default: false.
    /// </summary>
    public bool Once { get; set; }
}
