using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>Sagas that wait for a signal or a time.</summary>
public sealed class SagaWaitTests : IAsyncLifetime
{
    private readonly Ledger _ledger = new();
    private ActorsTestHost? _host;

    private ActorsTestHost Host => _host!;

    public async ValueTask InitializeAsync()
        => _host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<Purchase>(), silo => silo.Services.AddSingleton(_ledger));

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    [Fact]
    [SagaScenario(8)]
    public async Task A_saga_waits_for_its_signal_and_then_for_the_time_also_over_a_restart()
    {
        var saga = await StartAsync("1");
        Assert.Equal((SagaStatus.Running, "approval"), await RestAsync(saga));
        await Host.RestartAsync(crash: true);
        await Host.AdvanceAsync(TimeSpan.FromDays(1));
        Assert.Equal(("signal", "approval"), await ListedWaitAsync());
        Assert.Equal(202, (await SignalAsync("1", "approval", """{"payload":{"by":"Ada"}}""")).Status);
        Assert.Equal((SagaStatus.Running, "cool-off"), await RestAsync(saga));
        Assert.Equal(("timer", null), await ListedWaitAsync());
        Assert.Equal(["reserve"], _ledger.Lines);
        await Host.AdvanceAsync(TimeSpan.FromDays(6));
        Assert.Equal((SagaStatus.Running, "cool-off"), await RestAsync(saga));
        await Host.AdvanceAsync(TimeSpan.FromDays(1.1));
        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Equal("pay for Ada", _ledger.Lines[^1]);
        Assert.Equal((null, null), await ListedWaitAsync());
        Assert.Equal([0, 1, 7, 0], (await saga.PlanAsync(Cancel)).Steps.Select(step => step.Duration?.Days));

        async Task<(string?, string?)> ListedWaitAsync()
        {
            var listed = (await HttpNode.SendAsync(Host, HttpMethod.Get, "/v1/sagas", null)).Body!["items"]![0]!;
            return ((string?)listed["waitsFor"], (string?)listed["awaitedSignal"]);
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_list_says_what_a_saga_in_JSON_waits_for_on_a_silo_that_has_not_read_its_definition()
    {
        const string Definition = """{"input":{},"steps":[{"name":"go","signal":{},"timeoutSeconds":3600}]}""";
        await HttpNode.SendAsync(Host, HttpMethod.Put, "/v1/saga-definitions/idle/versions/1", Definition);
        await HttpNode.SendAsync(Host, HttpMethod.Put, "/v1/sagas/idle/1", """{"input":{}}""");
        await Host.RestartAsync();
        Host.Services.GetRequiredService<SagaRegistry>().Documents.Clear();

        var listed = await Host.Client.Sagas.ListAsync(new ListSagas(), Cancel);

        Assert.Equal(SagaWaitReason.Signal, Assert.Single(listed.Items).WaitsFor);
    }

    [Fact]
    [SagaScenario(20)]
    public async Task Without_a_signal_in_time_what_was_done_is_undone()
    {
        var saga = await StartAsync("2");
        await RestAsync(saga);
        await Host.AdvanceAsync(TimeSpan.FromDays(2.1));
        var ended = await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.NoSignal), (ended.Status, ended.Error?.Code));
        Assert.Equal(["reserve", "release"], _ledger.Lines);
        Assert.Equal(409, (await SignalAsync("2", "approval", """{"payload":{"by":"Ada"}}""")).Status);
    }

    [Fact]
    [SagaScenario(20)]
    public async Task A_signal_may_come_early_and_twice_but_not_with_another_payload()
    {
        _ledger.Gate = new TaskCompletionSource();
        var saga = await StartAsync("3");
        Assert.Equal(400, (await SignalAsync("3", "approved", """{"payload":{"by":"Ada"}}""")).Status);
        Assert.Equal(400, (await SignalAsync("3", "approval", """{"payload":{"buy":"Ada"}}""")).Status);
        Assert.Equal(404, (await SignalAsync("none", "approval", """{"payload":{"by":"Ada"}}""")).Status);
        Assert.Equal(202, (await SignalAsync("3", "approval", """{"payload":{"by":"Ada"}}""")).Status);
        Assert.Equal(202, (await SignalAsync("3", "approval", """{"payload":{"by":"Ada"}}""")).Status);
        Assert.Equal(409, (await SignalAsync("3", "approval", """{"payload":{"by":"Bob"}}""")).Status);
        _ledger.Gate.SetResult();
        Assert.Equal((SagaStatus.Running, "cool-off"), await RestAsync(saga));
        await saga.SignalAsync("approval", new Approval("Ada"), Cancel);

        // On a busy machine, the gate holds the step beyond its timeout, and the step is repeated.
        Assert.Equal(["reserve"], _ledger.Lines.Distinct());
    }

    [Fact]
    public async Task A_saga_that_waits_can_be_paused_and_cancelled()
    {
        var saga = await StartAsync("4");
        await RestAsync(saga);
        await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Pause, RequestId = "p" }, Cancel);
        await saga.SignalAsync("approval", new Approval("Ada"), Cancel);
        await Host.AdvanceAsync(TimeSpan.FromDays(30));
        Assert.Equal((SagaStatus.Paused, "approval"), await RestAsync(saga));
        await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Resume, RequestId = "r" }, Cancel);
        Assert.Equal((SagaStatus.Running, "cool-off"), await RestAsync(saga));
        await saga.CancelAsync(cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Compensated, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Equal(["reserve", "release"], _ledger.Lines);
    }

    private Task<SagaHandle> StartAsync(string id) => Host.Client.Sagas.StartAsync<Purchase>(id, new Wish("desk"), cancellationToken: Cancel);

    private Task<(int Status, JsonNode? Body)> SignalAsync(string id, string name, string body)
        => HttpNode.SendAsync(Host, HttpMethod.Post, $"/v1/sagas/purchase/{id}/signals/{name}", body, []);

    /// <summary>Waits until the saga is at another step than the first.</summary>
    private static async Task<(SagaStatus Status, string? Step)> RestAsync(SagaHandle saga)
    {
        var found = await Eventually.ReadAsync(() => saga.DescribeAsync(Cancel), current => current.Step != "reserve");
        return (found.Status, found.Step);
    }

    internal sealed record Wish(string Item);

    internal sealed record Approval(string By);

    internal sealed class Ledger
    {
        internal List<string> Lines { get; } = [];

        internal TaskCompletionSource? Gate { get; set; }

        internal async Task WriteAsync(string line)
        {
            if (Gate is { } gate) await gate.Task;
            Lines.Add(line);
        }
    }

    [Saga("purchase")]
    internal sealed class Purchase : SagaDefinition<Wish>
    {
        protected override void Build(SagaBuilder<Wish> saga) => saga
            .Compensatable("reserve", step => step
                .Do<Ledger>((ledger, _, _) => ledger.WriteAsync("reserve"))
                .Undo<Ledger>((ledger, _, _) => ledger.WriteAsync("release")))
            .WaitFor<Approval>("approval", TimeSpan.FromDays(2))
            .Delay("cool-off", TimeSpan.FromDays(7))
            .Pivot("pay", step => step.Do<Ledger>((ledger, x, _) => ledger.WriteAsync($"pay for {x.Result<Approval>("approval").By}")));
    }
}
