using System.Text;
using System.Text.Json.Nodes;

namespace Actors.Tests.Requests;

/// <summary>Bodies and times as clients send them and people type them.</summary>
public sealed class RequestInputTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const string JsonPatch = """[{"op":"replace","path":"/a","value":3}]""";

    private readonly string _document = $"/v1/entities/document/{Guid.NewGuid():N}";

    [Theory]
    [InlineData("PATCH", "application/json-patch+json", JsonPatch)]
    [InlineData("PATCH", "application/json", JsonPatch)]
    [InlineData("PATCH", "application/strategic-merge-patch+json", """{"a":3}""")]
    [InlineData("PATCH", "application/vnd.api+json", """{"data":{}}""")]
    [InlineData("PUT", "Application/JSON-Patch+JSON; charset=utf-8", JsonPatch)]
    [InlineData("PUT", "application/merge-patch+json", """{"a":3}""")]
    public async Task A_patch_that_would_be_misread_changes_nothing(string method, string type, string body)
    {
        await node.SendAsync(HttpMethod.Put, _document, """{"a":1,"b":2}""");
        using var response = await SendAsync(method, type, Encoding.UTF8.GetBytes(body));
        Assert.Equal(415, (int)response.StatusCode);
        Assert.Equal(method == "PATCH", response.Headers.Contains("Accept-Patch"));
        Assert.Equal("""{"a":1,"b":2}""", await StoredAsync());
    }

    [Theory]
    [InlineData("PATCH", "application/merge-patch+json", """{"a":3}""", """{"a":3,"b":2}""")]
    [InlineData("PATCH", "application/json; charset=\"UTF-8\"", "[1]", "[1]")]
    [InlineData("PATCH", "application/merge-patch+json", "[]", "[]")]
    [InlineData("PATCH", "application/merge-patch+json", """[{"op":"add","path":"/a"},1]""", """[{"op":"add","path":"/a"},1]""")]
    [InlineData("PUT", "application/ld+json", """{"a":3}""", """{"a":3}""")]
    [InlineData("PUT", "application/json", JsonPatch, JsonPatch)]
    public async Task Merge_patches_and_plain_JSON_are_accepted(string method, string type, string body, string expected)
    {
        await node.SendAsync(HttpMethod.Put, _document, """{"a":1,"b":2}""");
        using var response = await SendAsync(method, type, Encoding.UTF8.GetBytes(body));
        Assert.Equal(expected, await StoredAsync());
    }

    [Fact]
    public async Task A_JSON_Patch_that_is_declared_as_a_merge_patch_changes_nothing()
    {
        await node.SendAsync(HttpMethod.Put, _document, """{"a":1}""");
        using var response = await SendAsync("PATCH", "application/merge-patch+json", Encoding.UTF8.GetBytes(JsonPatch));
        Assert.Equal(422, (int)response.StatusCode);
        Assert.Contains("RFC 6902", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        Assert.Equal("""{"a":1}""", await StoredAsync());
    }

    [Theory]
    [InlineData("utf-8", "application/json")]
    [InlineData("utf-16", "application/json")]
    [InlineData("utf-8", "application/json; charset=iso-8859-1")]
    public async Task A_body_is_decoded_by_its_mark(string name, string type)
    {
        var encoding = Encoding.GetEncoding(name);
        using var response = await SendAsync("PUT", type, [.. encoding.Preamble, .. encoding.GetBytes("\"Müller\"")]);
        Assert.Equal(201, (int)response.StatusCode);
        Assert.Equal("Müller", JsonNode.Parse(await StoredAsync())!.ToString());
    }

    [Fact]
    public async Task The_size_limit_applies_to_the_decoded_body()
    {
        byte[] body = [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes($"\"{new string('漢', 400_000)}\"")];
        using var response = await SendAsync("PUT", "application/json", body);
        Assert.Equal(413, (int)response.StatusCode);
    }

    [Theory]
    [InlineData("{\n\"events\":{},\n\"to\":{},\n}", "Line 4, column 1: The bracket is unexpected. Remove a comma before it")]
    [InlineData(
        "{\"to\":{},\n\"events\":{\n\"typs\":[]}}",
        "Line 3: The member '$.events.typs' is unknown. Allowed members in $.events: kind, types, prefix.")]
    [InlineData(
        "{\"events\":{},\"to\":{\n\"webhook\":{}}}",
        "Line 2: The object lacks 'url'. Allowed members in $.to.webhook: url (required),")]
    [InlineData(
        "{\"events\":{},\"to\":{},\"attempts\":2.5}",
        "'$.attempts' has the wrong type or is out of range. Expected: 32-bit integer.")]
    public async Task An_error_names_its_line_and_the_members_of_its_place(string body, string expected)
    {
        var (status, problem) = await node.SendAsync(HttpMethod.Put, "/v1/subscriptions/wrong", body);
        Assert.Equal(400, status);
        Assert.Contains(expected, problem!["detail"]!.ToString(), StringComparison.Ordinal);
    }

    // The command and the console send the user's file as one line.
    [Fact]
    public async Task An_error_in_a_body_of_one_line_names_no_line()
    {
        var (_, problem) = await node.SendAsync(HttpMethod.Put, "/v1/subscriptions/wrong", """{"events":{},"to":{},"typs":1}""");
        Assert.Contains("is not valid. The member '$.typs'", problem!["detail"]!.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("wait=7", 7)]
    [InlineData("wait=100", 50)]
    [InlineData("respond-async, wait=99999999999999999999", 50)]
    public void A_long_wait_is_shortened(string preference, int seconds)
    {
        var request = new Microsoft.AspNetCore.Http.DefaultHttpContext { Request = { Headers = { ["Prefer"] = preference } } }.Request;
        var expected = TimeSpan.FromSeconds(seconds);
        Assert.Equal((expected, expected), (Actors.Requests.RequestHeaders.Wait(request), Actors.Sagas.StartWait.Read(request, "").Time));
    }

    [Fact]
    public async Task A_whole_number_is_an_integer()
    {
        var (_, created) = await node.SendAsync(
            HttpMethod.Put, "/v1/subscriptions/whole", """{"events":{},"to":{"pull":{}},"attempts":2.0}""");
        Assert.Equal("2", created!["attempts"]?.ToJsonString());
    }

    [Theory]
    [InlineData("2020-12-01")]
    [InlineData("2020-12-01T08:00:00+02:00")]
    [InlineData("2020-12-01%2008:00")]
    public async Task Events_start_at_a_time(string time)
    {
        await node.SendAsync(HttpMethod.Put, _document, "1");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        deadline.CancelAfter(TimeSpan.FromMinutes(1));
        var path = $"/v1/events?prefix={_document.Split('/')[^1]}&after={time}";
        using var events = new StreamReader(await node.Host.Http.GetStreamAsync(path, deadline.Token));
        Assert.Equal("event: put", await events.ReadLineAsync(deadline.Token));
    }

    [Fact]
    public async Task Events_do_not_start_at_an_ambiguous_time()
    {
        using var response = await node.Host.Http.GetAsync(
            "/v1/events?after=01.12.2020%2008:00", HttpCompletionOption.ResponseHeadersRead, Cancel);
        Assert.Equal(400, (int)response.StatusCode);
        Assert.Contains("is ambiguous", await response.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/actors/", "/actors")]
    [InlineData("/a, /b", "/a/b")]
    [InlineData("//other.example", "")]
    [InlineData("https://other.example", "")]
    public async Task A_location_has_the_sub_path_that_a_proxy_has_removed(string header, string prefix)
    {
        var (_, text) = await node.SendRawAsync($"PUT {_document}", $"X-Forwarded-Prefix: {header}\r\n", "1");
        Assert.Contains($"Location: {prefix}{_document}\r\n", text, StringComparison.Ordinal);
    }

    private async Task<HttpResponseMessage> SendAsync(string method, string type, byte[] body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), _document) { Content = new ByteArrayContent(body) };
        request.Content.Headers.TryAddWithoutValidation("Content-Type", type);
        return await node.Host.Http.SendAsync(request, Cancel);
    }

    private async Task<string> StoredAsync() => (await node.SendAsync(HttpMethod.Get, _document, null)).Body!["state"]!.ToJsonString();
}
