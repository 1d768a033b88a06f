using System.Collections.Concurrent;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

/// <summary>A web server without job classes, and two workers. The jobs of each test have ids of their own.</summary>
public sealed class JobClusterTests(JobClusterTests.Silos silos) : IClassFixture<JobClusterTests.Silos>
{
    private Errands Errands => silos.Errands;

    private InProcessSiloHandle Web => silos.Cluster.Silos[0];

    private ActorsClient OnWeb => Web.ServiceProvider.GetRequiredService<ActorsClient>();

    [Fact]
    public async Task A_silo_without_the_class_enqueues_jobs_that_the_others_run()
    {
        var ids = await OnWeb.Jobs.EnqueueManyAsync(new Mail(), "web", 10);
        ids.ForEach(Errands.End);

        await silos.Cluster.SettleAsync(cancellationToken: Cancel);

        Assert.All(ids, id => Assert.NotEqual(Web.SiloAddress, Errands.SiloOf(id)));
        Assert.DoesNotContain(silos.Log.Entries, entry => entry.Text.Contains("'mail", StringComparison.Ordinal));
    }

    [Fact]
    [SecondTier]
    public async Task A_pause_from_a_silo_without_the_class_stops_it_on_all_silos_also_on_a_new_one()
    {
        var worker = await silos.StartAsync(actors => actors.AddJob<SendInvoice>());
        await OnWeb.Jobs.EnqueueAsync(new Invoice(), new() { Id = "invoice-early" }, Cancel);
        Errands.End("invoice-early");
        await Errands.UntilBegunAsync("invoice-early");

        await OnWeb.Jobs.PauseAsync("invoice", cancellationToken: Cancel);
        var joined = await silos.StartAsync(actors => actors.AddJob<SendInvoice>());
        var ids = await OnWeb.Jobs.EnqueueManyAsync(new Invoice(), "invoice", 8);
        ids.ForEach(Errands.End);
        await silos.Cluster.SettleAsync(cancellationToken: Cancel);

        Assert.Empty(Errands.Begun.Intersect(ids));

        await OnWeb.Jobs.ResumeAsync("invoice", cancellationToken: Cancel);
        await OnWeb.Jobs.UntilCountAsync("invoice", JobStatus.Succeeded, 9);
        foreach (var silo in new[] { worker, joined }) await silos.Cluster.StopSiloAsync(silo, Cancel);
    }

    [Theory]
    [InlineData("mail", 30)]
    [InlineData("unknown", 1)]
    public async Task A_silo_without_the_class_finds_its_retention_or_assumes_the_shortest(string name, int days)
        => Assert.Equal(days, (await JobInternals.FindRetentionAsync(Web.ServiceProvider, name)).TotalDays);

    [Fact]
    public void A_send_from_a_silo_without_the_class_is_repeated_only_within_the_shortest_retention()
    {
        var send = new StoredSend
        {
            Name = "send",
            Kind = "saga/mail",
            Key = "m",
            Command = "enqueue",
            Body = "{}",
            Job = new SentJob(DueAt: null, Tags: []),
            Chain = default!,
            DueAt = default,
            TriedSince = default,
        };

        var days = silos.Cluster.Silos.Take(2).Select(silo => silo.ServiceProvider.GetRequiredService<ISendTargets>().MemoryOf(send).Days);

        Assert.Equal([1, 30], days);
    }

    [Fact]
    public async Task A_silo_with_the_class_checks_the_input_also_if_the_call_begins_on_another()
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, Web.SiloAddress);
        var (request, _) = JobRequest.Read("mail", """{"tenant":7}""", options: null, DateTimeOffset.UtcNow);

        var refused = await Assert.ThrowsAsync<ActorsException>(() => OnWeb.Jobs.EnqueueAsync(request, at: null, Cancel));

        Assert.Equal(ActorsErrorCode.InvalidRequest, refused.Code);
    }

    [Fact]
    public async Task A_job_that_is_observed_on_a_full_silo_runs_on_the_one_that_has_room()
    {
        var busy = await OnWeb.Jobs.EnqueueManyAsync(new Reset(), "busy", 2);
        foreach (var id in busy) await Errands.UntilBegunAsync(id);
        var full = silos.Cluster.Silos.Single(silo => silo.SiloAddress.Equals(Errands.SiloOf(busy[0])));
        RequestContext.Set(IPlacementDirector.PlacementHintKey, full.SiloAddress);
        var job = await full.ServiceProvider.GetRequiredService<ActorsClient>().Jobs.EnqueueAsync(new Reset(), cancellationToken: Cancel);
        var ending = job.WaitAsync(Cancel);
        await OnWeb.Jobs.UntilCountAsync("reset", JobStatus.Scheduled, 1);

        Errands.End(job.Id);
        Errands.End(busy[1]);

        await ending.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal(Errands.SiloOf(busy[1]), Errands.SiloOf(job.Id));
        Errands.End(busy[0]);
    }

    [Fact]
    public async Task A_job_that_no_silo_can_run_is_stored_with_a_warning_and_runs_when_its_class_is_deployed()
    {
        var job = await OnWeb.Jobs.EnqueueAsync(new Report(), cancellationToken: Cancel);

        var listed = Assert.Single((await OnWeb.Jobs.ListAsync(new ListJobs { Name = "report" }, Cancel)).Items);
        Assert.Equal((JobStatus.Scheduled, SagaErrorCodes.DefinitionMissing), (listed.Status, listed.Error?.Code));
        Assert.Contains(silos.Log.Entries, entry => entry.Text.Contains($"'report/{job.Id}' waits", StringComparison.Ordinal));

        Errands.End(job.Id);
        var deployed = await silos.StartAsync(actors => actors.AddJob<SendReport, Report>(report => report.Hold(x => x.Input.Tenant)));

        Assert.Equal(JobStatus.Succeeded, (await job.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        await silos.Cluster.StopSiloAsync(deployed, Cancel);
    }

    [Fact]
    public async Task A_name_that_was_typed_by_hand_is_refused_if_no_silo_has_it()
    {
        var (request, _) = JobRequest.Read("mial", "{}", options: null, DateTimeOffset.UtcNow);

        var refused = await Assert.ThrowsAsync<ActorsException>(() => OnWeb.Jobs.EnqueueAsync(request, at: null, Cancel));

        Assert.Equal(ActorsErrorCode.UnknownSagaDefinition, refused.Code);
    }

    [Fact]
    [SecondTier]
    public async Task A_name_is_not_refused_while_the_only_silo_with_its_class_is_silent()
    {
        silos.LostLists.IsOn = true;
        var worker = await silos.StartAsync(actors => actors.AddJob<SendReceipt>());
        RequestContext.Set(IPlacementDirector.PlacementHintKey, Web.SiloAddress);
        var (request, _) = JobRequest.Read("receipt", "{}", new JobOptions { Id = "receipt" }, DateTimeOffset.UtcNow);

        var enqueuing = OnWeb.Jobs.EnqueueAsync(request, at: null, Cancel);
        await Eventually.HoldsAsync(() => silos.LostLists.Count > 2 || enqueuing.IsCompleted, "the call was repeated");
        silos.LostLists.IsOn = false;

        await enqueuing.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Errands.End("receipt");
        await OnWeb.Jobs.UntilCountAsync("receipt", JobStatus.Succeeded, 1);
        await silos.Cluster.StopSiloAsync(worker, Cancel);
    }

    [Fact]
    public async Task A_silo_without_the_class_stores_a_schedule_of_its_jobs()
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, Web.SiloAddress);

        await OnWeb.Schedules.PutAsync("digest", new Schedule(ScheduleTarget.Enqueue(new Mail())) { Cron = "0 0 29 2 *" }, Cancel);

        var grains = await silos.Cluster.Client.GetGrain<IManagementGrain>(0).GetDetailedGrainStatistics(null, [Web.SiloAddress], Cancel);
        Assert.Contains(grains, grain => $"{grain.GrainId.Type}" == GrainTypes.Schedule);
    }

    internal sealed record Invoice;

    internal sealed class SendInvoice(Errands errands, ILocalSiloDetails silo) : Errand<Invoice>(errands, silo);

    internal sealed record Receipt;

    internal sealed class SendReceipt(Errands errands, ILocalSiloDetails silo) : Errand<Receipt>(errands, silo);

    /// <summary>While it is on, no silo tells another its job classes.</summary>
    internal sealed class LostClassLists : IOutgoingGrainCallFilter
    {
        private volatile bool _isOn;
        private int _count;

        internal bool IsOn { get => _isOn; set => _isOn = value; }

        internal int Count => Volatile.Read(ref _count);

        public Task Invoke(IOutgoingGrainCallContext context)
        {
            if (!IsOn || context.InterfaceMethod.DeclaringType != typeof(IJobClassService)) return context.Invoke();
            Interlocked.Increment(ref _count);
            return Task.FromException(new TimeoutException("The silo is silent."));
        }
    }

    public sealed class Silos : IAsyncLifetime
    {
        private readonly ConcurrentQueue<Action<ActorsBuilder>> _builds = [];

        internal Errands Errands { get; } = new();

        internal JobHost.ScopedLog Log { get; } = new();

        internal LostClassLists LostLists { get; } = new();

        internal InProcessTestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            var builder = new InProcessTestClusterBuilder(1);
            builder.AddActors(actors =>
            {
                Errands.AddTo(actors);
                actors.Services.AddSingleton<ILoggerProvider>(Log).AddSingleton<IOutgoingGrainCallFilter>(LostLists);
                if (_builds.TryDequeue(out var build)) build(actors);
            });
            Cluster = builder.Build();
            await Cluster.DeployAsync(Cancel);
            await StartAsync(AddWorker);
            await StartAsync(AddWorker);

            static void AddWorker(ActorsBuilder actors) => actors.AddJob<SendMail>().AddJob<SendReset, Reset>(job => job.ConcurrencyMax(1));
        }

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();

        internal async Task<InProcessSiloHandle> StartAsync(Action<ActorsBuilder> build)
        {
            _builds.Enqueue(build);
            var silo = await Cluster.StartAdditionalSiloAsync().WaitAsync(Cancel);
            await Eventually.HoldsAsync(() => Cluster.Silos.All(Knows));
            return silo;

            bool Knows(InProcessSiloHandle other) => other.ServiceProvider.GetRequiredService<IClusterMembershipService>()
                .CurrentSnapshot.GetSiloStatus(silo.SiloAddress) == SiloStatus.Active;
        }
    }
}
