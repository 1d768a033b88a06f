using System.Net;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Tests.Requests;

/// <summary>Whoever follows the feed can resume it from any moment, also from one before the first event.</summary>
public sealed class FeedStreamTests(HttpNode node) : IClassFixture<HttpNode>
{
    [Fact(Timeout = 60_000)]
    [SecondTier]
    public async Task A_quiet_stream_gives_a_cursor_at_once_and_goes_on_doing_so()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var stream = await node.Host.Http.GetStreamAsync("/v1/events?prefix=quiet-", cancel);
        using var reader = new StreamReader(stream);
        var first = await IdAsync(reader);

        // What else happens moves the cursor on, so that a filter which stays quiet does not come back with one that is too old.
        await node.SendAsync(HttpMethod.Put, "/v1/entities/document/loud-1", "1");
        await Eventually.ReadAsync(() => IdAsync(reader), id => id != first);
    }

    [Fact(Timeout = 60_000)]
    public async Task What_happened_while_a_quiet_reader_was_away_is_not_lost()
    {
        var cancel = TestContext.Current.CancellationToken;
        string cursor;
        using (var reader = new StreamReader(await node.Host.Http.GetStreamAsync("/v1/events?prefix=away-", cancel))) cursor = await IdAsync(reader);
        await node.SendAsync(HttpMethod.Put, "/v1/entities/document/away-1", "1");

        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/events?prefix=away-");
        request.Headers.Add("Last-Event-ID", cursor);
        using var response = await node.Host.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        Assert.Equal("no", response.Headers.GetValues("X-Accel-Buffering").Single());
        using var again = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
        Assert.StartsWith("event: ", await again.ReadLineAsync(cancel), StringComparison.Ordinal);
        Assert.Contains("\"key\":\"away-1\"", await again.ReadLineAsync(cancel), StringComparison.Ordinal);
    }

    /// <summary>More events than one read returns, most of which the filter leaves out.</summary>
    [Fact(Timeout = 60_000)]
    public async Task A_reader_that_starts_in_the_past_is_told_when_it_has_caught_up()
    {
        var cancel = TestContext.Current.CancellationToken;
        var start = TimeProvider.System.GetUtcNow().AddMinutes(-1);
        for (var i = 0; i < 250; i++) await node.SendAsync(HttpMethod.Put, $"/v1/entities/document/{(i % 100 == 0 ? "past" : "other")}-{i}", "1");
        foreach (var after in new[] { "-1000", $"{start:yyyy-MM-ddTHH:mm:ssZ}" })
        {
            using var reader = new StreamReader(await node.Host.Http.GetStreamAsync($"/v1/events?prefix=past-&after={after}", cancel));
            var keys = new List<string>();
            while (await reader.ReadLineAsync(cancel) is { } line && !line.StartsWith("id: ", StringComparison.Ordinal))
            {
                if (!line.StartsWith("data: {", StringComparison.Ordinal)) continue;
                keys.Add(JsonDocument.Parse(line[6..]).RootElement.GetProperty("key").GetString()!);
                await IdAsync(reader);
            }

            Assert.Equal(["past-0", "past-100", "past-200"], keys);
        }
    }

    [Theory]
    [InlineData("-0")]
    [InlineData("-10001")]
    [InlineData("12:99")]
    public async Task A_start_that_cannot_be_read_is_refused(string after)
    {
        using var response = await node.Host.Http.GetAsync($"/v1/events?after={after}", TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
    }

    private static async Task<string> IdAsync(StreamReader reader)
    {
        while (true)
        {
            var line = await reader.ReadLineAsync(TestContext.Current.CancellationToken) ?? throw new InvalidOperationException("The stream has ended.");
            if (line.StartsWith("id: ", StringComparison.Ordinal)) return line[4..];
        }
    }
}
