using System.Net;
using Actors.Feed;
using Actors.Jobs;
using Actors.Records;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Observing;

/// <summary>Live states at the endpoints of an application that has only a client.</summary>
public sealed class OwnEndpointTests(ObservedNode node) : IClassFixture<ObservedNode>, IAsyncDisposable
{
    private static readonly (string, string?)[] EventSource = [("Accept", "text/event-stream"), ("Cache-Control", "no-cache")];

    private readonly HttpClient _http = new() { Timeout = Eventually.DefaultTimeout };
    private WebApplication? _app;

    private ActorsClient Client => node.Host.Client;

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_app is not null) await _app.DisposeAsync();
    }

    [Fact]
    public async Task A_saga_is_followed_from_before_its_start_and_a_reconnect_after_its_end_gets_204()
    {
        await StartAsync();
        await using var seen = await _http.FollowAsync("/meals/whole");
        Assert.Equal("absent", (await seen.NextAsync()).EventType);

        var meal = await Client.Sagas.StartAsync("whole", new MealInput(), cancellationToken: Cancel);
        var last = await seen.NextAsync();
        Assert.Equal(("message", "Running"), (last.EventType, last.Data));
        await meal.TerminateAsync(cancellationToken: Cancel);
        while (last.Data != "Terminated") last = await seen.NextAsync();

        Assert.False(await seen.MoveAsync());
        using var again = await _http.OpenAsync("/meals/whole", last.EventId);
        Assert.Equal(HttpStatusCode.NoContent, again.StatusCode);
    }

    [Fact]
    public async Task A_job_is_followed_from_before_it_exists_through_its_progress_to_its_end()
    {
        await StartAsync();
        await using var seen = await _http.FollowAsync("/exports/whole/progress");
        Assert.Equal("absent", (await seen.NextAsync()).EventType);

        var export = await Client.Jobs.EnqueueAsync(new Export(), new JobOptions { Id = "whole" }, Cancel);
        var last = await seen.NextAsync();
        while (last.Data != "Running 50") last = await seen.NextAsync();
        await export.CancelAsync(cancellationToken: Cancel);
        while (!last.Data.StartsWith("Cancelled", StringComparison.Ordinal)) last = await seen.NextAsync();

        Assert.False(await seen.MoveAsync());
    }

    [Fact]
    public async Task An_entity_is_sent_in_the_JSON_of_the_application_also_while_it_is_absent()
    {
        await StartAsync();
        await using var seen = await _http.FollowAsync("/baskets/own");
        Assert.Equal("""{"item_count":0}""", (await seen.NextAsync()).Data);

        await Client.Entities.Get<Basket>("own").ExecuteAsync(new Fill(2), cancellationToken: Cancel);

        Assert.Equal("""{"item_count":2}""", (await seen.NextAsync()).Data);
    }

    [Fact]
    public async Task A_line_break_in_a_text_ends_no_event()
    {
        await StartAsync();
        await using var seen = await _http.FollowAsync("/lines");

        Assert.Equal("a\n\nb\n c\nid: 7", (await seen.NextAsync()).Data);
    }

    [Fact]
    public async Task A_quiet_stream_has_heartbeats()
    {
        await StartAsync();
        using var response = await _http.OpenAsync("/meals/quiet", last: "0");
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(Cancel));
        var lines = ReadAsync();

        await Eventually.StepAsync(() => lines.IsCompleted, () => node.Host.AdvanceAsync(TimeSpan.FromSeconds(15)));
        Assert.Equal("id: 0||id: 0", await lines);

        async Task<string> ReadAsync()
            => $"{await reader.ReadLineAsync(Cancel)}|{await reader.ReadLineAsync(Cancel)}|{await reader.ReadLineAsync(Cancel)}";
    }

    [Fact]
    public async Task A_stop_ends_the_stream_at_once_and_quietly()
    {
        await StartAsync();
        await using var seen = await _http.FollowAsync("/baskets/stopped");
        await seen.NextAsync();

        await _app!.StopAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.False(await seen.MoveAsync());
    }

    [Fact]
    public async Task Excess_streams_get_503_until_a_browser_leaves_and_an_EventSource_is_told_to_retry()
    {
        await StartAsync(waitsMax: 2);
        using var first = await _http.OpenAsync("/baskets/first");
        using var second = await _http.OpenAsync("/baskets/second");

        using var excess = await _http.OpenAsync("/baskets/third");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, excess.StatusCode);
        using var browser = await _http.RequestStreamAsync(HttpMethod.Get, "/baskets/third", EventSource);
        Assert.Equal(HttpStatusCode.OK, browser.StatusCode);
        Assert.StartsWith(": overloaded\nretry: ", await browser.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

        first.Dispose();
        await Eventually.HoldsAsync(async () =>
        {
            using var later = await _http.OpenAsync("/baskets/third");
            return later.IsSuccessStatusCode;
        });
    }

    [Theory]
    [InlineData("/unknown", null, HttpStatusCode.NotFound)]
    [InlineData("/meals/any", "x", HttpStatusCode.BadRequest)]
    public async Task A_refusal_is_a_problem(string path, string? last, HttpStatusCode status)
    {
        await StartAsync();

        using var response = await _http.OpenAsync(path, last);

        Assert.Equal((status, "application/problem+json"), (response.StatusCode, response.Content.Headers.ContentType?.MediaType));
    }

    [Fact]
    public async Task An_outage_gets_503_and_an_EventSource_is_told_to_retry()
    {
        await StartAsync();

        using var program = await _http.OpenAsync("/outage");
        using var browser = await _http.RequestStreamAsync(HttpMethod.Get, "/outage", EventSource);

        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK), (program.StatusCode, browser.StatusCode));
        Assert.StartsWith(": unavailable\nretry: ", await browser.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_stream_turns_off_the_buffering_of_its_server()
    {
        var body = new BufferingBody();
        var context = new DefaultHttpContext { Request = { Method = "HEAD" } };
        context.Features.Set<IHttpResponseBodyFeature>(body);

        await new EventStream<object>(AsyncEnumerable.Empty<System.Net.ServerSentEvents.SseItem<object?>>()).ExecuteAsync(context);

        Assert.False(body.IsBuffering);
    }

    [Fact, SecondTier]
    public async Task A_controller_can_return_it()
    {
        await StartAsync(hasControllers: true);
        await Client.Sagas.StartAsync("controlled", new MealInput(), cancellationToken: Cancel);

        await using var seen = await _http.FollowAsync("/controller/controlled");

        Assert.Equal("Running", (await seen.NextAsync()).Data);
    }

    [Fact, SecondTier]
    public async Task A_status_passes_an_nginx_that_has_only_proxy_pass()
    {
        await StartAsync();
        await using var nginx = await NginxServer.TryStartPlainAsync(_http.BaseAddress!.Port, Cancel);
        Assert.SkipWhen(nginx is null, ServerBinaries.NginxMissing);
        var meal = await Client.Sagas.StartAsync("proxied", new MealInput(), cancellationToken: Cancel);

        await using var seen = await nginx.Http.FollowAsync("/meals/proxied").WaitAsync(Eventually.DefaultTimeout, Cancel);
        var last = await seen.NextAsync();
        Assert.Equal("Running", last.Data);
        await meal.TerminateAsync(cancellationToken: Cancel);
        while (last.Data != "Terminated") last = await seen.NextAsync();

        Assert.False(await seen.MoveAsync());
    }

    private async Task StartAsync(int waitsMax = 100, bool hasControllers = false)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddInMemoryCollection([new("Actors:Http:WaitsMax", $"{waitsMax}")]);
        builder.Services.AddRoutingCore().AddSingleton(Client).AddSingleton(node.Host.Services.GetRequiredService<TimeProvider>());
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromHours(1));
        builder.Services.ConfigureHttpJsonOptions(
            json => json.SerializerOptions.PropertyNamingPolicy = System.Text.Json.JsonNamingPolicy.SnakeCaseLower);
        if (hasControllers) builder.Services.AddControllers().AddApplicationPart(typeof(MealController).Assembly);
        _app = builder.Build();
        _app.MapGet("/meals/{id}", (string id) => Client.Sagas.Get<Meal>(id).ToServerSentEvents(saga => $"{saga.Status}"));
        _app.MapGet("/baskets/{id}", (string id)
            => Client.Entities.Get<Basket>(id).ToServerSentEvents(basket => new { ItemCount = basket?.State.Items ?? 0 }));
        _app.MapGet("/exports/{id}/progress", (string id, ActorsClient actors)
            => actors.Jobs.Get<Export>(id).ToServerSentEvents(job => $"{job.Status} {job.Progress?.Percent}"));
        _app.MapGet("/lines", () => Client.Entities.Get<Basket>("lines").ToServerSentEvents(_ => "a\n\nb\r\n c\rid: 7"));
        _app.MapGet("/unknown", () => Client.Sagas.Get("unknown", "a").ToServerSentEvents(saga => saga.Id));
        _app.MapGet("/outage", () => new LiveResult<string, string>("outage", JoinDuringOutage, text => text));
        if (hasControllers) _app.MapControllers();
        await _app.StartAsync(Cancel);
        _http.BaseAddress = new Uri(_app.Urls.Single());
    }

    private static Observer<string> JoinDuringOutage(long? seenVersion)
        => throw new ActorsException(new Refusal(ActorsErrorCode.Unavailable, "No silo answers."));

    internal sealed record Export;

    internal sealed class Exporter : IJob<Export>
    {
        public Task RunAsync(Export input, JobContext job, CancellationToken cancellationToken)
        {
            job.ReportProgress(50);
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }

    private sealed class BufferingBody() : StreamResponseBodyFeature(Stream.Null)
    {
        internal bool IsBuffering { get; private set; } = true;

        public override void DisableBuffering() => IsBuffering = false;
    }
}

public sealed class MealController(ActorsClient actors) : ControllerBase
{
    [HttpGet("/controller/{id}")]
    public IResult Status(string id) => actors.Sagas.Get<Meal>(id).ToServerSentEvents(saga => $"{saga.Status}");
}
