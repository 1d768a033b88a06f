using System.IO.Compression;
using System.Net;
using Actors.Hosting;
using Actors.Tests.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>The files of the console and their addresses. tests/console opens them in a browser.</summary>
public sealed class ConsoleTests(HttpNode node) : IClassFixture<HttpNode>
{
    private const int BytesMax = 170_000;

    [Fact]
    public async Task A_browser_loads_all_of_it_in_170_kilobytes()
    {
        using var page = await SendAsync("/console/");
        Assert.Equal((HttpStatusCode.OK, "text/html"), (page.StatusCode, page.Content.Headers.ContentType?.MediaType));
        var total = 0L;
        foreach (var name in ConsoleFile.All.Keys.Where(name => !name.EndsWith(".txt", StringComparison.Ordinal)))
        {
            using var file = await SendAsync($"/console/{name}", ("Accept-Encoding", "gzip, deflate, br"));
            Assert.Equal(HttpStatusCode.OK, file.StatusCode);
            Assert.Contains("script-src 'self'", file.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
            total += file.Content.Headers.ContentLength!.Value;
        }

        Assert.InRange(total, 50_000, BytesMax);
    }

    [Fact]
    public async Task A_file_is_compressed_only_for_those_who_can_read_it_and_sent_once()
    {
        var plain = await node.Host.Http.GetByteArrayAsync("/console/app.js", Cancel);
        using var compressed = await SendAsync("/console/app.js", ("Accept-Encoding", "gzip"));
        Assert.Equal(["gzip"], compressed.Content.Headers.ContentEncoding);
        await using var unpacked = new GZipStream(await compressed.Content.ReadAsStreamAsync(Cancel), CompressionMode.Decompress);
        using var text = new MemoryStream();
        await unpacked.CopyToAsync(text, Cancel);
        Assert.Equal(plain, text.ToArray());
        using var again = await SendAsync("/console/app.js", ("Accept-Encoding", "gzip"), ("If-None-Match", compressed.Headers.ETag!.ToString()));
        Assert.Equal(HttpStatusCode.NotModified, again.StatusCode);
    }

    [Theory]
    [InlineData("/", "console/")]
    [InlineData("/console", "console/")]
    public async Task Short_addresses_lead_to_it(string path, string location)
    {
        using var response = await SendAsync(path);
        Assert.Equal((HttpStatusCode.Redirect, location), (response.StatusCode, response.Headers.Location?.OriginalString));
    }

    [Theory]
    [InlineData("/console/nothing.js")]
    [InlineData("/console/../../etc/passwd")]
    [InlineData("/console/%2e%2e/Actors.Http.dll")]
    public async Task There_is_nothing_but_its_files(string path)
    {
        using var response = await SendAsync(path);
        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
    }

    [Fact]
    public async Task An_applications_own_first_page_stays()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UseMemory());
        await using var app = builder.Build();
        app.MapActors();
        app.MapFallback(() => "mine");
        Assert.Equal("mine", await GetAsync(app, "/"));
    }

    [Fact]
    public async Task An_application_can_have_it_under_a_prefix()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var app = builder.Build();
        app.MapGroup("/coordination").MapActorsConsole();
        Assert.Contains("app.js", await GetAsync(app, "/coordination/console"), StringComparison.Ordinal);
    }

    private static async Task<string> GetAsync(WebApplication app, string path)
    {
        await app.StartAsync(Cancel);
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        return await http.GetStringAsync(path, Cancel);
    }

    private async Task<HttpResponseMessage> SendAsync(string path, params (string Name, string Value)[] headers)
    {
        // Redirects are not followed.
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false };
        using var http = new HttpClient(handler) { BaseAddress = node.Host.Http.BaseAddress };
        var response = await http.RequestAsync(HttpMethod.Get, path, body: null, [.. headers]);
        await response.Content.LoadIntoBufferAsync(Cancel);
        return response;
    }
}
