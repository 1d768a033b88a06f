using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sends;

/// <summary>A handler enqueues a job.</summary>
public sealed class EnqueueTests(EnqueueTests.Node node) : IClassFixture<EnqueueTests.Node>
{
    private ActorsTestHost Host => node.Host;

    [Fact]
    public async Task Each_command_enqueues_one_job_through_replays_and_lost_commits()
    {
        Host.LoseReply("twice");
        var once = new ExecuteOptions { RequestId = "once" };

        await Host.Client.Entities.Get<Printer>("twice").ExecuteAsync(new Print(), once, Cancel);
        await Host.Client.Entities.Get<Printer>("twice").ExecuteAsync(new Print(), once, Cancel);
        await PrintAsync("twice", new Print());

        Assert.Equal(2, RunsOf("twice").Count);
        Assert.Empty(await SendsOf("twice"));
    }

    [Fact]
    public async Task A_repeated_delivery_finds_its_own_job()
    {
        Host.LoseReply("lost-job");

        await PrintAsync("patient", new Print { Id = "lost-job" });
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Single(RunsOf("patient"));
        Assert.Empty(await SendsOf("patient"));
    }

    [Fact]
    public async Task The_job_has_its_id_delay_tags_and_the_context_of_the_command()
    {
        using (ActorsContext.Set("tenant", "acme"))
        {
            await PrintAsync("late", new Print { Id = "late-job", Delay = TimeSpan.FromHours(1), Tags = 15 });
        }

        var job = await Host.Client.Jobs.Get<Page>("late-job").DescribeAsync(Cancel);
        Assert.Equal(JobStatus.Scheduled, job.Status);
        Assert.Contains("tag-14", job.Tags);

        await Host.AdvanceAsync(TimeSpan.FromMinutes(61));
        await Host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(["acme"], RunsOf("late"));
    }

    [Fact]
    public async Task The_send_fails_if_another_tenant_has_used_the_id()
    {
        using (ActorsContext.Set("tenant", "acme")) await PrintAsync("shared", new Print { Id = "shared-job" });

        using (ActorsContext.Set("tenant", "globex")) await PrintAsync("other", new Print { Id = "shared-job" });

        var failure = Assert.Single(await SendsOf("other")).Failure;
        Assert.Equal("other-tenant", failure?.Code);
        Assert.Equal(["acme"], RunsOf("shared"));
        Assert.Empty(RunsOf("other"));
    }

    [Theory]
    [InlineData("unregistered", "AddJob")]
    [InlineData("class", "is the class of a job")]
    [InlineData("anonymous", "cannot name a job")]
    [InlineData("id", "job id")]
    [InlineData("delay", "Use 0 s to 365 days")]
    [InlineData("tags", "Use at most 15")]
    public async Task A_job_that_cannot_run_refuses_the_command(string mistake, string message)
    {
        var print = mistake switch
        {
            "id" => new Print { Id = "a/b" },
            "delay" => new Print { Delay = TimeSpan.FromDays(400) },
            "tags" => new Print { Tags = 16 },
            _ => new Print { Input = mistake },
        };

        var refused = await Assert.ThrowsAnyAsync<ActorsException>(() => PrintAsync(mistake, print));

        Assert.Contains("The handler cannot enqueue", refused.Message, StringComparison.Ordinal);
        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
        Assert.Null(await Host.Client.Entities.Get<Printer>(mistake).DescribeAsync(Cancel));
    }

    [Fact]
    public async Task The_last_release_does_not_load_an_entity_whose_job_is_pending()
    {
        await PrintAsync("first", new Print { Id = "blocked-job" });
        await PrintAsync("blocked", new Print { Id = "blocked-job" });

        var key = RecordKey.Create("entity/printer", "blocked");
        var row = (await Host.Services.GetRequiredService<RecordStore>().ReadAsync(key, Cancel)).Record!;

        Assert.NotNull(Assert.Single(EntityState.Type.Read(row).Sends!).Job);
        Assert.Throws<RecordFaultException>(() => RowFormats.Unwrap(row, latestFormat: 5));
    }

    private async Task PrintAsync(string printer, Print print)
    {
        await Host.Client.Entities.Get<Printer>(printer).ExecuteAsync(print, cancellationToken: Cancel);
        await Host.SettleAsync(cancellationToken: Cancel);
    }

    private async Task<IReadOnlyList<TimerDescription>> SendsOf(string printer)
        => (await Host.Client.Entities.ListTimersAsync("printer", printer, Cancel))!;

    /// <summary>Returns the tenant of each run.</summary>
    private List<string?> RunsOf(string printer) => [.. node.Runs.Where(run => run.Printer == printer).Select(run => run.Tenant)];

    public sealed class Node : SharedHost
    {
        internal ConcurrentQueue<Run> Runs { get; } = [];

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Printer>().AddJob<PrintPage>().Services.AddSingleton(Runs).AddActorsFilter<EmptyFilter>());
    }

    internal sealed record Run(string Printer, string? Tenant);

    internal sealed record Page(string Printer);

    internal sealed record Unregistered;

    internal sealed record PrinterState;

    internal sealed record Print : ICommand<Printer>
    {
        public string? Id { get; init; }

        public TimeSpan? Delay { get; init; }

        public int Tags { get; init; }

        public string Input { get; init; } = "";
    }

    [Entity("printer")]
    internal sealed class Printer : Entity<PrinterState>, IHandle<Print>
    {
        public HandlerResult Handle(Print command)
        {
            object input = command.Input switch
            {
                "unregistered" => new Unregistered(),
                "class" => new PrintPage([]),
                "anonymous" => new { Id },
                _ => new Page(Id),
            };
            string[] tags = [.. Enumerable.Range(0, command.Tags).Select(index => $"tag-{index}")];
            return Update(State).Enqueue(input, new JobOptions { Id = command.Id, Delay = command.Delay, Tags = tags });
        }
    }

    internal sealed class PrintPage(ConcurrentQueue<Run> runs) : IJob<Page>
    {
        public Task RunAsync(Page input, JobContext job, CancellationToken cancellationToken)
        {
            runs.Enqueue(new Run(input.Printer, ActorsContext.Current.GetValueOrDefault("tenant")));
            return Task.CompletedTask;
        }
    }
}
