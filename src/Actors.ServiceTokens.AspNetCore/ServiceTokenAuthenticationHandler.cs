using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors;

/// <summary>Makes the service that has signed the bearer token the user of the request.</summary>
internal sealed class ServiceTokenAuthenticationHandler(
    IOptionsMonitor<ServiceTokenAuthenticationOptions> options, ILoggerFactory loggers, UrlEncoder encoder, ServiceTokens tokens)
    : AuthenticationHandler<ServiceTokenAuthenticationOptions>(options, loggers, encoder)
{
    private const string Bearer = "Bearer ";

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        var header = Request.Headers.Authorization.ToString();
        if (!header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)) return AuthenticateResult.NoResult();

        string? service;
        try
        {
            service = await tokens.VerifyAsync(header[Bearer.Length..].Trim(), Options.Once, Context.RequestAborted).ConfigureAwait(false);
        }
        catch (HttpRequestException exception)
        {
            return AuthenticateResult.Fail(exception);
        }

        if (service is null) return AuthenticateResult.Fail("The token is invalid, expired, for another service, or already used.");

        Claim[] claims = [ClaimOf(ClaimTypes.NameIdentifier), ClaimOf(ClaimTypes.Name)];
        var user = new ClaimsPrincipal(new ClaimsIdentity(claims, Scheme.Name));
        return AuthenticateResult.Success(new AuthenticationTicket(user, Scheme.Name));

        Claim ClaimOf(string type) => new(type, service, ClaimValueTypes.String, ClaimsIssuer);
    }

    protected override async Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        var result = await HandleAuthenticateOnceSafeAsync().ConfigureAwait(false);
        if (result.Failure is HttpRequestException)
        {
            // The token may be valid. A 401 would tell the caller not to try again.
            Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            Response.Headers.RetryAfter = "1";
            return;
        }

        Response.StatusCode = StatusCodes.Status401Unauthorized;
        Response.Headers.Append("WWW-Authenticate", result.Failure is null ? "Bearer" : "Bearer error=\"invalid_token\"");
    }
}
