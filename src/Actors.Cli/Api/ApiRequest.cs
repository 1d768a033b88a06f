using System.Text;
using System.Text.Json.Nodes;
using Actors.Cli.Output;

namespace Actors.Cli.Api;

/// <summary>A request to the HTTP API.</summary>
/// <param name="Method">GET, PUT, PATCH, POST or DELETE.</param>
/// <param name="Path">The path and the query, with escaped names: see <see cref="PathOf"/>.</param>
/// <param name="Body">The JSON to send, if any.</param>
internal sealed record ApiRequest(HttpMethod Method, string Path, JsonNode? Body = null)
{
    /// <summary>The names and values of the headers.</summary>
    internal IReadOnlyDictionary<string, string> Headers { get; init; } = new Dictionary<string, string>();

    /// <summary>Joins the parts of a path below /v1, and escapes them.</summary>
    internal static string PathOf(params IEnumerable<string> parts) => string.Concat(parts.Select(part => part switch
    {
        "" => throw new UsageException("A name is empty. Check the variables in the command line."),
        _ => $"/{PathNames.Escape(part)}",
    }));

    /// <summary>The request with one more parameter in its query; the same one if there is no value.</summary>
    internal ApiRequest With(string parameter, string? value)
        => value is null ? this : this with { Path = $"{Path}{(Path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{parameter}={Uri.EscapeDataString(value)}" };

    /// <summary>The request with one more header.</summary>
    internal ApiRequest WithHeader(string name, string value) => this with { Headers = new Dictionary<string, string>(Headers) { [name] = value } };

    /// <summary>The same request as a command for a shell.</summary>
    internal string ToCurl(Uri url, CallerToken token)
    {
        var line = new StringBuilder("curl -sS");
        if (Headers.ContainsKey("Accept")) line.Append('N');
        if (Method != HttpMethod.Get && (Method != HttpMethod.Post || Body is null)) line.Append(" -X ").Append(Method);
        var address = new Uri(url, $"v1{Path}").GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped);
        line.Append(' ').Append(Shell.Quote(address));
        foreach (var (name, value) in Headers) line.Append(" -H ").Append(Shell.Quote($"{name}: {value}"));

        // With a user name only, curl asks for the password.
        var user = Uri.UnescapeDataString(url.UserInfo.Split(':')[0]);
        if (token.Expression is { } bearer) line.Append(" -H \"Authorization: Bearer ").Append(bearer).Append('"');
        else if (user.Length > 0) line.Append(" -u ").Append(Shell.Quote(user));
        if (Body is not null) line.Append(" --json ").Append(Shell.Quote(Body.ToJsonString(Cell.Line)));
        return line.ToString();
    }
}
