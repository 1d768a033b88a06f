using System.Net;
using System.Text.Json;

namespace Actors.Faults;

/// <summary>Short ways to call the HTTP API and look at what it says.</summary>
internal static class Api
{
    internal static async Task<(HttpStatusCode Status, JsonElement Body)> SendAsync(
        this HttpClient http, HttpMethod method, string path, object? body = null, params (string Name, string Value)[] headers)
    {
        using var response = await http.RequestAsync(method, path, body, [.. headers]);
        var text = await response.Content.ReadAsStringAsync(Cancel);
        return (response.StatusCode, text.Length == 0 ? default : JsonDocument.Parse(text).RootElement.Clone());
    }

    internal static async Task<JsonElement> OkAsync(this HttpClient http, HttpMethod method, string path, object? body = null, params (string, string)[] headers)
    {
        var (status, answer) = await http.SendAsync(method, path, body, headers);
        Assert.True((int)status is >= 200 and < 300, $"{method} {path} answered {(int)status}: {answer}");
        return answer;
    }

    /// <summary>Null if the node or its store is away, overloaded or slow. Any other failure fails the test.</summary>
    internal static async Task<JsonElement?> TryGetAsync(this HttpClient http, string path, TimeSpan timeout)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        limit.CancelAfter(timeout);
        try
        {
            using var response = await http.GetAsync(path, limit.Token);
            if ((int)response.StatusCode is 429 or 503 or 504) return null;

            var text = await response.Content.ReadAsStringAsync(limit.Token);
            Assert.True(response.IsSuccessStatusCode, $"GET {path} answered {(int)response.StatusCode}: {text}");
            return JsonDocument.Parse(text).RootElement.Clone();
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            Cancel.ThrowIfCancellationRequested();
            return null;
        }
    }

    internal static string Text(this JsonElement element, string member) => element.GetProperty(member).GetString()!;

    internal static long Number(this JsonElement element, string member) => element.GetProperty(member).GetInt64();

    /// <summary>Every item of a listing, page by page.</summary>
    internal static async Task<List<JsonElement>> AllAsync(this HttpClient http, string path)
    {
        var items = new List<JsonElement>();
        string? cursor = null;
        do
        {
            var separator = path.Contains('?', StringComparison.Ordinal) ? '&' : '?';
            var page = await http.OkAsync(HttpMethod.Get, cursor is null ? path : $"{path}{separator}cursor={Uri.EscapeDataString(cursor)}");
            items.AddRange(page.GetProperty("items").EnumerateArray());
            cursor = page.TryGetProperty("nextCursor", out var next) && next.ValueKind == JsonValueKind.String ? next.GetString() : null;
        }
        while (cursor is not null);
        return items;
    }
}
