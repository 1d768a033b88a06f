using Actors;
using Microsoft.AspNetCore.Authentication;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds service tokens to the authentication of ASP.NET Core.</summary>
public static class ServiceTokensAuthenticationBuilderExtensions
{
    /// <summary>
    /// Adds a scheme that accepts the tokens that other services have created for this one. The user's name is that of the calling service.
    /// If Actors is needed to check a token and does not respond, the challenge is 503.
    /// </summary>
    /// <remarks>If your application has several authentication schemes, name this scheme in the authorization policy.</remarks>
    /// <param name="builder">The authentication of an application that also calls <c>AddServiceTokens</c>.</param>
    /// <param name="configure">Sets the options.</param>
    /// <param name="scheme">The name of the scheme.</param>
    /// <example>
    /// <code>
    /// builder.Services.AddServiceTokens("billing");
    /// builder.Services.AddAuthentication().AddServiceTokenBearer();
    /// </code>
    /// </example>
    public static AuthenticationBuilder AddServiceTokenBearer(
        this AuthenticationBuilder builder,
        Action<ServiceTokenAuthenticationOptions>? configure = null,
        string scheme = ServiceTokenAuthenticationOptions.DefaultScheme)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddOptions<ServiceTokenAuthenticationOptions>(scheme)
            .Validate<IServiceProviderIsService>(
                (_, services) => services.IsService(typeof(ServiceTokens)),
                "AddServiceTokenBearer needs the name of this service. Call builder.Services.AddServiceTokens(\"NAME\").")
            .ValidateOnStart();
        return builder.AddScheme<ServiceTokenAuthenticationOptions, ServiceTokenAuthenticationHandler>(scheme, configure);
    }
}
