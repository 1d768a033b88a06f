using System.Security.Claims;
using Actors.Requests;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Security;

/// <summary>How the host turns its users into callers.</summary>
internal sealed record UserMapping(Func<ClaimsPrincipal, IEnumerable<string>> Rights, Func<ClaimsPrincipal, string?>? Name);

/// <summary>Recognizes callers by the host's own login.</summary>
internal sealed partial class HostUsers(IOptions<SecurityOptions> options, TimeProvider time, ILogger<HostUsers> logger)
{
    /// <summary>The names of tokens have no '/', so a user never gets the leases of a token, nor the name of the owner.</summary>
    private const string Prefix = "user/";
    private const int WarningsMax = 100;

    // Without it, the user's streams and tokens would keep their rights permanently.
    private static readonly TimeSpan LoginWithoutEnd = TimeSpan.FromHours(1);

    private readonly UserMapping? _mapping = options.Value.Users;
    private readonly HashSet<string> _warned = new(StringComparer.Ordinal);

    internal bool AreAccepted => _mapping is not null;

    /// <summary>Returns the request's user as a caller, or why it is none. Null without a user, or if users are not accepted.</summary>
    /// <exception cref="RefusedException">A callback of the application has thrown.</exception>
    internal TokenCheck? Check(HttpContext context)
    {
        var user = context.User;
        if (_mapping is null || user.Identities.FirstOrDefault(identity => identity.IsAuthenticated) is not { } signedIn) return null;

        var given = _mapping.Name is null ? IdOf(signedIn) : Ask(() => _mapping.Name(user));
        var name = given?.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal);
        if (Names.Validate("user name", name) is { } wrong)
        {
            return Refuse($"{wrong.Detail} Give the user a name identifier, or pass 'name' to AddActorsUsers.");
        }

        var expiresAt = EndOfLogin(context);

        // The host has accepted the login, with its own tolerance for clocks. A stream outlives that check, and is asked about again.
        if (context.Response.HasStarted && expiresAt <= time.GetUtcNow()) return Refuse("The user's login has expired.");

        var rights = Ask(() => (_mapping.Rights(user) ?? []).ToList()).Select(text => Read(text ?? "")).OfType<Right>();
        return new TokenCheck.Accepted(new Caller(Prefix + name, [.. rights], expiresAt) { IsHostUser = true });
    }

    private static TokenCheck.Refused Refuse(string rule) => new(rule) { IsOfUser = true };

    private T Ask<T>(Func<T> callback)
    {
        try
        {
            return callback();
        }
        catch (Exception exception)
        {
            LogCallbackFailed(exception);
            throw new RefusedException(new Refusal(
                ActorsErrorCode.HandlerFailed,
                "The application could not determine your name or rights. Nothing was changed. Its log has the cause."));
        }
    }

    private DateTimeOffset EndOfLogin(HttpContext context)
    {
        if (Caller.Of(context) is { IsHostUser: true, ExpiresAt: { } first }) return first;
        var login = context.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult;
        return login?.Properties?.ExpiresUtc ?? time.GetUtcNow() + LoginWithoutEnd;
    }

    /// <summary>Display names need not be unique, so they come last.</summary>
    private static string? IdOf(ClaimsIdentity user)
        => (user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub"))?.Value ?? user.Name;

    private Right? Read(string text)
    {
        if (Right.TryParse(text, out var fault) is { } right) return right;

        lock (_warned)
        {
            if (_warned.Count < WarningsMax && _warned.Add(text)) LogInvalidRight(fault!.ReplaceLineEndings(" "));
        }

        return null;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A callback of AddActorsUsers has thrown. The request was refused.")]
    private partial void LogCallbackFailed(Exception exception);

    [LoggerMessage(Level = LogLevel.Warning, Message = "AddActorsUsers returned a right that is ignored. {Fault}")]
    private partial void LogInvalidRight(string fault);
}
