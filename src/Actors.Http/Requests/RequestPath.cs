using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Actors.Requests;

/// <summary>Reads the names in a path. Refuses escapes that the server does not decode, because they would be another name.</summary>
internal static partial class RequestPath
{
    /// <summary>Refuses an encoded '/', which names cannot contain, and invalid UTF-8: "%ff" would be the same name as "%25ff".</summary>
    internal static void RefuseUnreadable(HttpContext context)
    {
        var target = context.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        if (!target.Contains('%', StringComparison.Ordinal)) return;
        if (target.Split('?')[0].Contains("%2F", StringComparison.OrdinalIgnoreCase))
        {
            throw new RefusedException(new Refusal(ActorsErrorCode.InvalidKey, "The path contains an encoded '/' (%2F), but names cannot contain '/'. Use a different name."));
        }

        if (BrokenEscape().IsMatch(target) || !Utf8.IsValid(WebUtility.UrlDecodeToBytes(Encoding.ASCII.GetBytes(target), 0, target.Length)))
        {
            throw RequestHeaders.Refuse("The path or query contains a '%' that is not followed by escaped UTF-8. Escape each name as a whole. Write '%' itself as %25.");
        }
    }

    /// <summary>A middleware that undoes <see cref="PathNames.Escape"/>. It must run before rights are checked.</summary>
    internal static Task ReadNamesAsync(HttpContext context, RequestDelegate next)
    {
        var values = context.Request.RouteValues;
        foreach (var (parameter, value) in values.ToArray())
        {
            if (value is string segment) values[parameter] = PathNames.Read(segment);
        }

        return next(context);
    }

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})")]
    private static partial Regex BrokenEscape();
}
