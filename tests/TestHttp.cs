using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Actors;

/// <summary>
/// Sends the requests of tests. A body is JSON text, an <see cref="HttpContent"/>, or an object to serialize. Headers are not validated,
/// so that a test can send a bad one, and a header without a value is left out.
/// </summary>
internal static class TestHttp
{
    /// <summary>Returns the whole response, whatever its status is.</summary>
    internal static async Task<HttpResponseMessage> RequestAsync(
        this HttpClient http, HttpMethod method, string path, object? body = null, params (string Name, string? Value)[] headers)
    {
        using var request = CreateRequest(method, path, body, headers);
        return await http.SendAsync(request, Cancel);
    }

    /// <summary>Returns the status and the JSON of the response. An empty body is null.</summary>
    internal static async Task<(int Status, JsonNode? Body)> RequestJsonAsync(
        this HttpClient http, HttpMethod method, string path, object? body = null, params (string Name, string? Value)[] headers)
    {
        using var response = await http.RequestAsync(method, path, body, headers);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        return ((int)response.StatusCode, text.Length == 0 ? null : JsonNode.Parse(text));
    }

    /// <summary>Returns as soon as the headers have arrived, because a stream does not end.</summary>
    internal static async Task<HttpResponseMessage> RequestStreamAsync(
        this HttpClient http, HttpMethod method, string path, params (string Name, string? Value)[] headers)
    {
        using var request = CreateRequest(method, path, body: null, headers);
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
    }

    internal static HttpRequestMessage CreateRequest(
        HttpMethod method, string path, object? body, params (string Name, string? Value)[] headers)
    {
        var request = new HttpRequestMessage(method, path) { Content = ContentOf(body) };
        foreach (var (name, value) in headers.Where(header => header.Value is not null))
        {
            Assert.True(request.Headers.TryAddWithoutValidation(name, value), $"'{name}' is no request header. Set it on the content.");
        }

        return request;
    }

    internal static (string Name, string? Value) Bearer(string? token) => ("Authorization", token is null ? null : $"Bearer {token}");

    internal static (string Name, string? Value) Wait(int seconds) => ("Prefer", seconds > 0 ? $"wait={seconds}" : null);

    private static HttpContent? ContentOf(object? body) => body switch
    {
        null => null,
        HttpContent content => content,
        string json => new StringContent(json, Encoding.UTF8, "application/json"),
        _ => JsonContent.Create(body),
    };
}
