using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Schedules;

/// <summary>Schedules that enqueue jobs, with tags and a context.</summary>
public sealed class ScheduledJobTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly ConcurrentQueue<JobContext> _runs = [];
    private ActorsTestHost _host = null!;

    private ScheduleClient Schedules => _host.Client.Schedules;

    public async ValueTask InitializeAsync()
    {
        using var starter = ActorsContext.Set("tenant", "starter");
        _host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(actors => actors
            .AddJob<WriteDigest>()
            .AddSchedule("declared", new Schedule(ScheduleTarget.Enqueue(new Digest(Fails: false))) { Interval = Hour * 1000 })
            .Services.AddSingleton(_runs).AddActorsFilter<EmptyFilter>()));
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task Each_run_has_its_time_tags_and_context_and_a_failed_job_holds_back_none()
    {
        var failing = new Schedule(ScheduleTarget.Enqueue(new Digest(Fails: true))) { Interval = Hour, Tags = ["t:acme"], CatchUp = true };
        ScheduleDescription created;
        using (ActorsContext.Set("tenant", "acme")) created = await Schedules.PutAsync("digest", failing, Cancel);

        await _host.AdvanceAsync(Hour * 2);
        await Eventually.StepAsync(() => _runs.Count == 2, () => _host.AdvanceAsync(TimeSpan.FromSeconds(10)));
        await _host.SettleAsync(cancellationToken: Cancel);
        using (ActorsContext.Set("user", "operator")) await Schedules.ActAsync("digest", new ActOnSchedule(ScheduleVerb.Run), Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);

        var requested = (await Schedules.DescribeAsync("digest", Cancel))!.Runs[0];
        Assert.Equal([created.Next[0], created.Next[1], requested.DueAt], _runs.Select(run => run.DueAt));
        Assert.All(_runs, run => Assert.Equal("acme", run.Context["tenant"]));
        var job = await _host.Client.Jobs.Get<Digest>(requested.Id).DescribeAsync(Cancel);
        Assert.Equal(["schedule:digest", "t:acme", "tenant:acme"], job.Tags.Order());
        Assert.Null((await Schedules.DescribeAsync("declared", Cancel))!.Context);
    }

    [Fact]
    public async Task Over_http_a_job_is_scheduled_found_by_its_tag_and_checked()
    {
        Assert.Equal(HttpStatusCode.Created, await PutAsync("digest", ["t:acme"]));
        Assert.Equal(HttpStatusCode.NotFound, await PutAsync("unknown", []));
        Assert.Equal(HttpStatusCode.BadRequest, await PutAsync("digest", [.. Enumerable.Range(0, 16).Select(index => $"t{index}")]));

        var page = await _host.Http.GetFromJsonAsync<JsonNode>("/v1/schedules?tag=t:acme", Cancel);

        var found = Assert.Single(page!["items"]!.AsArray())!;
        Assert.Equal("http digest true t:acme", $"{found["name"]} {found["to"]!["job"]!["name"]} {found["catchUp"]} {found["tags"]![0]}");

        async Task<HttpStatusCode> PutAsync(string name, string[] tags)
        {
            var body = new { cron = "@daily", catchUp = true, tags, to = new { job = new { name, input = new { fails = false } } } };
            using var response = await _host.Http.PutAsJsonAsync("/v1/schedules/http", body, Cancel);
            return response.StatusCode;
        }
    }

    internal sealed record Digest(bool Fails);

    internal sealed class WriteDigest(ConcurrentQueue<JobContext> runs) : IJob<Digest>
    {
        public Task RunAsync(Digest input, JobContext job, CancellationToken cancellationToken)
        {
            runs.Enqueue(job);
            return input.Fails ? throw new JobFailedException("No.") : Task.CompletedTask;
        }
    }
}
