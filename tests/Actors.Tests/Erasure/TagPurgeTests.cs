using System.Collections.Concurrent;
using System.Text.Json;
using Actors.Entities.Counters;
using Actors.Entities.Documents;
using Actors.Erasure;
using Actors.Jobs;
using Actors.Outboxes;
using Actors.Records;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Outboxes;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Erasure;

/// <summary>A tenant leaves. Each test has a tag of its own, which is also the id of its records.</summary>
public sealed class TagPurgeTests(TagPurgeTests.Node node) : IClassFixture<TagPurgeTests.Node>
{
    private ActorsClient Actors => node.Host.Client;

    [Fact]
    public async Task All_with_the_tag_is_stopped_and_erased_and_nothing_else()
    {
        await CreateAllAsync("leaves");
        await CreateAllAsync("stays");

        var result = await Actors.StopAndPurgeAsync("leaves", cancellationToken: Cancel);

        Assert.Equal(new PurgeResult(Purged: 4, Unfinished: 0), result);
        Assert.Equal("", await DescribeAllAsync("leaves"));
        Assert.Equal("schedule job saga entity", await DescribeAllAsync("stays"));
        Assert.Equal(0, (await Actors.Entities.Get<Counter>("leaves").DescribeAsync(Cancel))!.State.Value);
        Assert.Equal("$purged", (await node.Host.EventsAsync("schedule", "leaves"))[0].Type);
    }

    [Fact]
    public async Task A_child_is_neither_counted_nor_purged_if_its_parent_had_not_ended_at_the_count()
    {
        var parent = await Actors.Sagas.StartAsync<Delivery>("counted", new Parcel(), ["counted"], Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);
        await parent.ActAsync(new ActOnSaga { Verb = SagaVerb.Pause, RequestId = "pause", Reason = "Wait." }, Cancel);
        var child = Actors.Sagas.Get<Reservation>("counted-child");
        await child.SignalAsync("confirm", new Order(), Cancel);
        await child.WaitAsync(Eventually.DefaultTimeout, Cancel);
        var filter = new ListSagas { Tag = "counted", AsOf = await Actors.Sagas.ReadClockAsync(Cancel) };

        var counted = await new PurgePreview(Actors.Sagas, filter.AsOf.Value).CountAsync(filter, Cancel);
        await node.Host.AdvanceAsync(TimeSpan.FromSeconds(1));
        await parent.ActAsync(new ActOnSaga { Verb = SagaVerb.Resume, RequestId = "resume" }, Cancel);
        await parent.WaitAsync(Eventually.DefaultTimeout, Cancel);
        var purged = await Actors.Sagas.PurgeAsync(filter, cancellationToken: Cancel);

        Assert.All([counted, purged], result => Assert.Equal(new PurgeResult(Purged: 0, Unfinished: 2), result));
    }

    [Fact]
    public async Task A_saga_past_its_pivot_is_counted_and_keeps_its_child_and_the_entities_until_it_has_ended()
    {
        await PutDocumentAsync("pivot");
        var saga = await Actors.Sagas.StartAsync<Delivery>("pivot", new Parcel(), ["pivot"], Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(new PurgeResult(Purged: 0, Unfinished: 3), await Actors.StopAndPurgeAsync("pivot", cancellationToken: Cancel));

        await Actors.Sagas.Get<Reservation>("pivot-child").SignalAsync("confirm", new Order(), Cancel);
        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Equal(new PurgeResult(Purged: 3, Unfinished: 0), await Actors.StopAndPurgeAsync("pivot", cancellationToken: Cancel));
    }

    [Fact]
    public async Task The_result_names_only_the_entity_types_with_untagged_entities()
    {
        await Actors.Entities.Get<Counter>("untagged").ExecuteAsync(new Counter.Add(1), null, Cancel);
        await PutDocumentAsync("untagged");
        await PutDocumentAsync("another-tenant");
        var options = new PurgeOptions { RequestId = "once" };

        var result = await Actors.StopAndPurgeAsync("untagged", options, Cancel);

        Assert.Equal(new PurgeResult(Purged: 1, Unfinished: 0), result);
        Assert.Equal(["entity/counter"], result.NotReached);
        Assert.Equal(["entity/counter"], (await Actors.StopAndPurgeAsync("untagged", options, Cancel)).NotReached);

        using var response = await node.Host.Http.PostAsync("/v1/tags/untagged/purge", content: null, Cancel);
        var body = JsonElement.Parse(await response.Content.ReadAsStringAsync(Cancel));
        Assert.Equal("""["entity/counter"]""", body.GetProperty("notReached").GetRawText());
    }

    [Fact]
    public async Task The_result_names_a_type_of_which_only_some_entities_have_a_tenants_tag()
    {
        await PutDocumentAsync("tenant:late");
        await PutDocumentAsync("color:red");

        var result = await Actors.StopAndPurgeAsync("tenant:late", cancellationToken: Cancel);

        Assert.Contains("entity/document", result.NotReached);
    }

    [Fact]
    public async Task The_result_names_an_outbox_with_failed_messages()
    {
        var process = new FakeProcess(new FailedMessage(Guid.NewGuid(), "saga/export/1", "", Attempts: 1, "unavailable", Detail: null));
        var reference = node.Host.Grains.CreateObjectReference<IOutboxProcess>(process);
        var outboxes = node.Host.Grains.GetRecordGrain<IOutboxGrain>(OutboxRules.GrainType, OutboxRules.GrainKey);
        await outboxes.ReportAsync(new OutboxReport("Shop.Db", process.Failed), reference, Cancel);

        var result = await Actors.StopAndPurgeAsync("has-messages", cancellationToken: Cancel);
        process.Clear();
        await outboxes.ReportAsync(new OutboxReport("Shop.Db", process.Failed), reference, Cancel);

        Assert.Contains("outbox/Shop.Db", result.NotReached);
    }

    [Fact]
    public async Task A_job_that_ignores_its_cancellation_is_counted_until_its_method_ends()
    {
        var method = await RunStubbornJobAsync("stubborn", tag: "stubborn");

        // Moving the clock past the purge's wait can time out the call. A repeat joins the same purge.
        var options = new PurgeOptions { RequestId = "first" };
        var purge = Actors.StopAndPurgeAsync("stubborn", options, Cancel);
        await Eventually.StepAsync(() => purge.IsCompletedSuccessfully, async () =>
        {
            if (purge.IsFaulted) purge = Actors.StopAndPurgeAsync("stubborn", options, Cancel);
            await node.Host.AdvanceAsync(TimeSpan.FromSeconds(1));
        });
        Assert.Equal(new PurgeResult(Purged: 0, Unfinished: 1), await purge);

        method.SetResult();
        Assert.Equal(new PurgeResult(Purged: 1, Unfinished: 0), await Actors.StopAndPurgeAsync("stubborn", cancellationToken: Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task A_purge_that_a_crash_has_interrupted_ends_by_itself()
    {
        await CreateAllAsync("crash");
        await RunStubbornJobAsync("holds-the-purge", tag: "crash");
        using var giveUp = new CancellationTokenSource();
        var purge = Actors.StopAndPurgeAsync("crash", cancellationToken: giveUp.Token);

        // Without a stored cancellation, the job would run again after the crash, and its method never ends.
        await Eventually.HoldsAsync(async () => (await Actors.Jobs.Get<Export>("holds-the-purge").DescribeAsync(Cancel)).Error is not null);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => purge);
        Assert.Equal("job saga entity", await DescribeAllAsync("crash"));

        await node.Host.RestartAsync(crash: true);

        await Eventually.StepAsync(
            async () => await DescribeAllAsync("crash") == "", () => node.Host.AdvanceAsync(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    [SecondTier]
    public async Task The_command_fails_while_something_is_left()
    {
        await Actors.Sagas.StartAsync<Delivery>("command", new Parcel(), ["tenant:command"], Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);
        using var script = new Script();

        var output = await script.RunAsync(node.Host.Http.BaseAddress!, "actors tag purge tenant:command --reason Left; echo \"exit $?\"");

        Assert.Contains("Records that still have the tag: 2.", output, StringComparison.Ordinal);
        Assert.Contains("Warning: Entities of the type 'counter' have no such tag.", output, StringComparison.Ordinal);
        Assert.Contains("exit 1", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("actors:timer-failed")]
    public async Task A_tag_that_names_no_tenant_is_refused(string tag)
        => Assert.Equal(ActorsErrorCode.InvalidRequest, await PurgeWorld.CodeAsync(() => Actors.StopAndPurgeAsync(tag, null, Cancel)));

    /// <summary>Returns what ends the job's method.</summary>
    private async Task<TaskCompletionSource> RunStubbornJobAsync(string id, string tag)
    {
        var methods = node.Host.Services.GetRequiredService<ConcurrentDictionary<string, TaskCompletionSource>>();
        await Actors.Jobs.EnqueueAsync(new Export(), new JobOptions { Id = id, Tags = [tag] }, Cancel);
        await Eventually.HoldsAsync(() => Task.FromResult(methods.ContainsKey(id)));
        return methods[id];
    }

    private async Task CreateAllAsync(string tag)
    {
        var nightly = new Schedule(ScheduleTarget.Enqueue(new Export())) { Cron = "@yearly", Tags = [tag] };
        await Actors.Schedules.PutAsync(tag, nightly, Cancel);
        await Actors.Jobs.EnqueueAsync(new Export(), new JobOptions { Id = tag, Tags = [tag], Delay = TimeSpan.FromDays(300) }, Cancel);
        await Actors.Sagas.StartAsync<Reservation>(tag, new Order(), [tag], Cancel);
        await PutDocumentAsync(tag);
        await node.Host.SettleAsync(cancellationToken: Cancel);
    }

    private async Task PutDocumentAsync(string tag)
        => await Actors.Entities.Get<Document>(tag).ExecuteAsync(new Document.Put(JsonElement.Parse("{}"), Tags: [tag]), null, Cancel);

    private async Task<string> DescribeAllAsync(string tag)
    {
        string?[] left =
        [
            await Actors.Schedules.DescribeAsync(tag, Cancel) is null ? null : "schedule",
            (await Actors.Jobs.Get<Export>(tag).DescribeAsync(Cancel)).IsPurged ? null : "job",
            (await Actors.Sagas.Get<Reservation>(tag).DescribeAsync(Cancel)).IsPurged ? null : "saga",
            await Actors.Entities.Get<Document>(tag).DescribeAsync(Cancel) is null ? null : "entity",
        ];
        return string.Join(' ', left.OfType<string>());
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.AddJob<RunExport>().AddSaga<Reservation>().AddSaga<Delivery>()
                .Services.AddSingleton(new ConcurrentDictionary<string, TaskCompletionSource>()));
    }

    internal sealed record Export;

    internal sealed record Order : ISagaInput<Reservation>;

    internal sealed record Parcel;

    /// <summary>Ignores its token.</summary>
    internal sealed class RunExport(ConcurrentDictionary<string, TaskCompletionSource> methods) : IJob<Export>
    {
        public Task RunAsync(Export input, JobContext job, CancellationToken cancellationToken)
            => methods.GetOrAdd(job.Id, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
    }

    [Saga("reservation")]
    internal sealed class Reservation : SagaDefinition<Order>
    {
        protected override void Build(SagaBuilder<Order> saga) => saga
            .Compensatable("count", step => step
                .Do<Counter>(x => x.Id, _ => new Counter.Add(1))
                .Undo<Counter>(x => x.Id, _ => new Counter.Add(-1)))
            .WaitFor<Order>("confirm", TimeSpan.FromDays(300));
    }

    [Saga("delivery")]
    internal sealed class Delivery : SagaDefinition<Parcel>
    {
        protected override void Build(SagaBuilder<Parcel> saga) => saga
            .Pivot("ship", step => step.Do<Counter>(x => x.Id, _ => new Counter.Add(1)))
            .Retriable("reserve", step => step.DoSaga(x => $"{x.Id}-child", _ => new Order()));
    }
}
