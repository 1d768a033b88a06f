using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Tests.Cli;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Actors.Tests.Support;

namespace Actors.Tests.Jobs;

/// <summary>A node with an API that wants tokens. Each test uses a class of jobs or a prefix of its own.</summary>
public sealed class JobDesk : IAsyncLifetime
{
    internal GuardedSagaNode Api { get; } = new();

    internal JobClient Jobs => Api.Host.Client.Jobs;

    public async ValueTask InitializeAsync() => await Api.InitializeAsync(
        actors => actors
            .AddJob<Worker, Counted>(job => job.Retry(2, TimeSpan.FromDays(1)).ConcurrencyMax(1))
            .AddJob<Worker, Slow>(job => job.Hold(_ => "slow").Timeout(TimeSpan.FromDays(1)))
            .AddJob<Worker, Chore>(job => job.Retry(2, TimeSpan.FromDays(1))),
        _ => { });

    public ValueTask DisposeAsync() => Api.DisposeAsync();

    /// <summary>Enqueues a job, and waits until it has the status.</summary>
    internal async Task<JobHandle> AddAsync(object input, JobStatus status, JobOptions? options = null)
    {
        var job = await Jobs.EnqueueAsync(input, options, Cancel);
        await Eventually.HoldsAsync(async () => (await job.DescribeAsync(Cancel)).Status == status, $"{job.Id} is {status}");
        return job;
    }

    internal Task<JsonNode> ClassAsync(string name, Func<JsonNode, bool> holds)
    {
        return Eventually.ReadAsync(ReadAsync, jobs => holds(jobs), $"the class '{name}' has its numbers");

        async Task<JsonNode> ReadAsync()
            => (await Api.OkAsync("GET job-classes"))["items"]!.AsArray().Single(jobs => $"{jobs!["name"]}" == name)!;
    }

    internal async Task<string> RunAsync(string commands)
    {
        using var script = new Script();
        var output = await script.RunAsync(Api.Host.Http.BaseAddress!, $"export ACTORS_TOKEN={GuardedNode.Owner}\n{commands}");
        TestContext.Current.TestOutputHelper!.WriteLine(output);
        return output;
    }

    internal sealed record Counted(string Plan = "work");

    internal sealed record Slow;

    internal sealed record Chore(string Plan = "work", [Secret] string Password = "", string Text = "");

    internal sealed class Worker : IJob<Counted>, IJob<Slow>, IJob<Chore>
    {
        public Task RunAsync(Counted input, JobContext job, CancellationToken cancellationToken) => RunAsync(input.Plan, cancellationToken);

        public Task RunAsync(Slow input, JobContext job, CancellationToken cancellationToken) => RunAsync("hang", cancellationToken);

        public Task RunAsync(Chore input, JobContext job, CancellationToken cancellationToken) => RunAsync(input.Plan, cancellationToken);

        private static Task RunAsync(string plan, CancellationToken cancellationToken) => plan switch
        {
            "hang" => Task.Delay(Timeout.Infinite, cancellationToken),
            "throw" => throw new IOException("Not now."),
            "fail" => throw new JobFailedException("No way."),
            _ => Task.CompletedTask,
        };
    }
}
