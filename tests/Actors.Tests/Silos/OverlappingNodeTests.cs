using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Silos;

/// <summary>One container with <c>UsePostgres</c>, whose successor starts before it stops.</summary>
[SecondTier]
public sealed class OverlappingNodeTests(SharedPostgres postgres)
{
    private readonly Begins _begins = new();

    [Fact]
    public async Task No_job_begins_twice_and_the_successor_takes_over()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var old = await StartAsync(address);
        var running = await JobsOf(old).EnqueueAsync(new Overlap("of the old node"), cancellationToken: Cancel);
        await Eventually.HoldsAsync(() => !_begins.Names.IsEmpty);

        await using var next = await StartAsync(address);
        var enqueued = await JobsOf(next).EnqueueAsync(new Overlap("of the next node"), cancellationToken: Cancel);
        await Eventually.HoldsAsync(() => _begins.Names.Contains("of the next node"));

        // The leases of both jobs end several times before this one is due.
        await JobsOf(old).EnqueueAsync(new Overlap("last"), new JobOptions { Delay = TimeSpan.FromSeconds(6) }, Cancel);
        await Eventually.HoldsAsync(() => _begins.Names.Contains("last"));
        _begins.MayEnd.SetResult();
        foreach (var job in (JobHandle[])[running, enqueued]) await job.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        await JobsOf(old).EnqueueAsync(new Overlap("delayed"), new JobOptions { Delay = TimeSpan.FromSeconds(3) }, Cancel);
        await old.StopAsync(Cancel);

        await Eventually.HoldsAsync(() => _begins.Names.Contains("delayed"));
        Assert.Equal(["of the old node", "of the next node", "last", "delayed"], _begins.Names);
        await next.StopAsync(Cancel);
    }

    [Fact]
    public async Task The_successor_sees_a_job_of_the_old_node_end_and_does_not_pretend_to_cancel_it()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var old = await StartAsync(address);
        await using var next = await StartAsync(address, "Actors:Client:CallTimeout=2s", "Actors:Client:AttemptTimeout=1s");
        await JobsOf(old).EnqueueAsync(new Overlap("long"), new JobOptions { Id = "long" }, Cancel);
        await Eventually.HoldsAsync(() => !_begins.Names.IsEmpty);
        var job = JobsOf(next).Get<Overlap>("long");

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => job.CancelAsync(cancellationToken: Cancel));
        await using var states = job.ObserveAsync(Cancel).GetAsyncEnumerator(Cancel);
        await states.MoveNextAsync();
        var before = states.Current.Status;
        _begins.MayEnd.SetResult();
        while (!states.Current.IsFinal) await states.MoveNextAsync().AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Contains("previous node", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((JobStatus.Running, JobStatus.Succeeded), (before, states.Current.Status));
        await next.StopAsync(Cancel);
        await old.StopAsync(Cancel);
    }

    [Fact]
    public async Task Doctor_says_which_node_stands_by()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var old = await StartAsync(address);
        await using var next = await StartAsync(address);

        Assert.DoesNotContain("stands by", await DoctorAsync(old), StringComparison.Ordinal);
        Assert.Contains("stands by", await DoctorAsync(next), StringComparison.Ordinal);
        await next.StopAsync(Cancel);
        await old.StopAsync(Cancel);
    }

    private static async Task<string> DoctorAsync(WebApplication node)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(new Uri($"{node.Urls.Single()}/v1/findings"), Cancel);
    }

    private static JobClient JobsOf(WebApplication node) => node.Services.GetRequiredService<ActorsClient>().Jobs;

    private async Task<WebApplication> StartAsync(string address, params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(
            [$"Actors:Http:Urls=http://127.0.0.1:{LoopbackPorts.Next()}", "Actors:Sagas:Lease=1s", .. settings]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(_begins);
        builder.AddActorsServer(actors => actors.UsePostgres(address).AddJob<OverlapJob>());
        var application = builder.Build();
        application.MapActors();
        await application.StartAsync(Cancel);
        return application;
    }

    public sealed record Overlap(string Name);

    public sealed class Begins
    {
        internal ConcurrentQueue<string> Names { get; } = [];

        internal TaskCompletionSource MayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public sealed class OverlapJob(Begins begins) : IJob<Overlap>
    {
        public Task RunAsync(Overlap input, JobContext job, CancellationToken cancellationToken)
        {
            begins.Names.Enqueue(input.Name);
            return begins.MayEnd.Task.WaitAsync(cancellationToken);
        }
    }
}
