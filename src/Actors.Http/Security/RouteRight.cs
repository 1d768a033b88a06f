using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;

namespace Actors.Security;

/// <summary>The right that an endpoint of the application needs. Its names can have route parameters, such as <c>order/{id}</c>.</summary>
internal sealed partial class RouteRight(Right right)
{
    internal IEnumerable<string> Parameters => Parameter().Matches(right.Pattern).Select(match => match.Groups["name"].Value);

    internal Need NeedOf(HttpRequest request)
    {
        // Only the application's own '*' counts. One that a caller sends is a part of a name.
        var isPrefix = right.Pattern.EndsWith('*');
        var names = Parameter().Replace(right.Pattern.TrimEnd('*'), match => $"{request.RouteValues[match.Groups["name"].Value]}");
        return new Need(right.Area, right.Verb, names, isPrefix);
    }

    [GeneratedRegex(@"\{(?<name>[^{}]*)\}")]
    private static partial Regex Parameter();
}
