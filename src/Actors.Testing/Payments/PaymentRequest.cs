using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Actors.Testing.Payments;

/// <summary>A request as the provider has read it.</summary>
/// <param name="Route">The method and the path, such as "POST /charges".</param>
/// <param name="Query">The query string.</param>
/// <param name="Headers">The headers.</param>
/// <param name="Members">The members of the body, in the order of their names. An unreadable body has none.</param>
internal sealed record PaymentRequest(
    string Route, string Query, IReadOnlyDictionary<string, string> Headers, SortedDictionary<string, string> Members)
{
    internal const string Charge = "POST /charges";
    internal const string Refund = "POST /refunds";

    /// <summary>The idempotency key; null if the header that the provider reads is missing.</summary>
    internal string? Key { get; private init; }

    /// <summary>What a repeat must have in common with the first request.</summary>
    internal string Fingerprint => $"{Route}{Query} {JsonSerializer.Serialize(Members)}";

    internal static async Task<PaymentRequest> ReadAsync(HttpRequest request, string keyHeader)
    {
        using var reader = new StreamReader(request.Body);
        var body = await reader.ReadToEndAsync(request.HttpContext.RequestAborted).ConfigureAwait(false);
        var members = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in request.HasFormContentType ? ReadForm(body) : ReadJson(body)) members[name] = value;

        var headers = request.Headers.ToDictionary(header => header.Key, header => $"{header.Value}", StringComparer.OrdinalIgnoreCase);
        return new PaymentRequest($"{request.Method} {request.Path}", $"{request.QueryString}", headers, members)
        {
            Key = headers.GetValueOrDefault(keyHeader),
        };
    }

    internal string? Member(string name) => Members.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    private static List<(string Name, string Value)> ReadForm(string body)
        => [.. QueryHelpers.ParseQuery(body).Select(member => (member.Key, $"{member.Value}"))];

    private static List<(string Name, string Value)> ReadJson(string body)
    {
        try
        {
            var json = JsonElement.Parse(body);
            if (json.ValueKind != JsonValueKind.Object) return [];
            return [.. json.EnumerateObject().Select(member => (member.Name, $"{member.Value}"))];
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
