using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Sagas;

/// <summary>Sagas that sleep while a deployment takes their steps away.</summary>
public sealed class StrandedSagaTests : IAsyncLifetime
{
    private const string Name = "approval";
    private static readonly TimeSpan Fortnight = TimeSpan.FromDays(14);

    private readonly MemoryDatabase _database = new(TimeProvider.System);
    private readonly WarningLog _log = new();
    private SagaDescription _asleep = null!;

    public async ValueTask InitializeAsync()
    {
        await using var host = await DeployAsync(actors => actors.AddSaga<Original>());
        _asleep = (await host.Client.Sagas.StartAsync(Name, "asleep", "{}", cancellationToken: Cancel)).Saga;
        var paused = await host.Client.Sagas.StartAsync(Name, "paused", "{}", cancellationToken: Cancel);
        await paused.Handle.ActAsync(new ActOnSaga { Verb = SagaVerb.Pause, RequestId = "1" }, Cancel);
        var ended = await host.Client.Sagas.StartAsync(Name, "ended", "{}", cancellationToken: Cancel);
        await ended.Handle.TerminateAsync(cancellationToken: Cancel);

        const string Json = """{"input":{},"steps":[{"name":"approve","signal":{},"timeoutSeconds":86400}]}""";
        await host.Client.Sagas.DefineAsync("in-json", 1, Json, Cancel);
        await host.Client.Sagas.StartAsync("in-json", "1", "{}", cancellationToken: Cancel);
    }

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    [Theory]
    [InlineData("changed", SagaErrorCodes.DefinitionChanged)]
    [InlineData("replaced", SagaErrorCodes.DefinitionMissing)]
    [InlineData("removed", SagaErrorCodes.DefinitionMissing)]
    public async Task The_log_the_overview_and_the_saga_report_it(string deployment, string code)
    {
        await using var host = await DeployAsync(actors => _ = deployment switch
        {
            "changed" => actors.AddSaga<Changed>(),
            "replaced" => actors.AddSaga<Next>(),
            _ => actors,
        });

        await Eventually.HoldsAsync(() => _log.With($"version 1 of '{Name}': 2.").Count == 1);
        var found = Assert.Single(await StrandedAsync(host))!;
        Assert.Equal($"{Name} 1 {code} 2", $"{found["definition"]} {found["version"]} {found["code"]} {found["count"]}");
        var asleep = await DescribeAsync(host, "asleep");
        Assert.Equal((SagaStatus.Waiting, code), (asleep.Status, asleep.Error?.Code));
        var paused = await DescribeAsync(host, "paused");
        Assert.Equal((SagaStatus.Paused, code), (paused.Status, paused.Error?.Code));
    }

    [Fact]
    public async Task With_its_steps_back_the_saga_waits_as_before()
    {
        await using (var wrong = await DeployAsync(actors => actors.AddSaga<Changed>()))
        {
            await Eventually.HoldsAsync(async () => (await StrandedAsync(wrong)).Count == 1);
            await DescribeAsync(wrong, "asleep");
        }

        await using var host = await DeployAsync(actors => actors.AddSaga<Changed>().AddSaga<Superseded>());

        var saga = await DescribeAsync(host, "asleep");
        Assert.Equal((SagaStatus.Running, null, _asleep.NextAttemptAt), (saga.Status, saga.Error, saga.NextAttemptAt));
        Assert.Empty(await StrandedAsync(host));
    }

    [Fact]
    public async Task The_report_ends_when_the_sagas_have_ended()
    {
        await using var host = await DeployAsync(actors => actors.AddSaga<Next>());
        await Eventually.HoldsAsync(async () => (await StrandedAsync(host)).Count == 1);

        await host.Client.Sagas.Get(Name, "asleep").TerminateAsync(cancellationToken: Cancel);
        await host.Client.Sagas.Get(Name, "paused").TerminateAsync(cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromMinutes(1));

        await Eventually.HoldsAsync(async () => (await StrandedAsync(host)).Count == 0);
    }

    [Fact]
    public async Task A_few_sagas_behind_many_healthy_ones_are_found_at_once()
    {
        await using (var both = await DeployAsync(actors => actors.AddSaga<Original>().AddSaga<Next>()))
        {
            var ids = Enumerable.Range(0, 150).Select(number => $"{number}");
            await Task.WhenAll(ids.Select(id => both.Client.Sagas.StartAsync(Name, id, "{}", cancellationToken: Cancel)));
        }

        await using var host = await DeployAsync(actors => actors.AddSaga<Next>());

        Assert.Equal(2, (int)Assert.Single(await StrandedAsync(host))!["count"]!);
        var counted = await Eventually.ReadAsync(() => StrandedAsync(host), found => !(bool)found[0]!["hasMore"]!);
        Assert.Equal(2, (int)Assert.Single(counted)!["count"]!);
    }

    [Fact]
    [SecondTier]
    public async Task During_a_deployment_the_new_silo_warns_and_the_overview_waits_for_the_last_old_one()
    {
        var isDeployed = false;
        var builder = new InProcessTestClusterBuilder(1);
        builder.AddActors(actors =>
        {
            _ = isDeployed ? actors.AddSaga<Changed>() : actors.AddSaga<Original>();
        });
        builder.ConfigureSilo((_, silo) => _log.AddTo(silo));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var (client, old) = (cluster.Client.GetActorsClient(), cluster.Silos[0]);
        await client.Sagas.StartAsync(Name, "asleep", "{}", cancellationToken: Cancel);

        isDeployed = true;
        await cluster.StartAdditionalSiloAsync().WaitAsync(Cancel);

        await Eventually.HoldsAsync(() => _log.With($"version 1 of '{Name}': 1.").Count == 1);
        Assert.Empty((await client.GetOverviewAsync(Cancel)).StrandedSagas);

        await cluster.StopSiloAsync(old, Cancel);

        var remaining = cluster.Silos.Single().ServiceProvider.GetRequiredService<ActorsClient>();
        await Eventually.HoldsAsync(async () => (await remaining.GetOverviewAsync(Cancel)).StrandedSagas is [{ Count: 1 }]);
    }

    [Fact]
    [SecondTier]
    public async Task Doctor_fails_and_names_the_remedy()
    {
        await using var host = await DeployAsync(actors => actors.AddSaga<Changed>());
        using var script = new Script();

        var output = await script.RunAsync(host.Http.BaseAddress!, "actors doctor -o json; echo \"exit $?\"");

        Assert.Matches($"\"problem\".*{Name} version 1 \\(2\\)\\..*Superseded.*actors saga get {Name} ", output);
        Assert.EndsWith("exit 1\n", output, StringComparison.Ordinal);
    }

    private static Task<SagaDescription> DescribeAsync(ActorsTestHost host, string id)
        => host.Client.Sagas.Get(Name, id).DescribeAsync(Cancel);

    private static async Task<JsonArray> StrandedAsync(ActorsTestHost host)
        => JsonNode.Parse(await host.Http.GetStringAsync("/v1/overview", Cancel))!["strandedSagas"]!.AsArray();

    private Task<ActorsTestHost> DeployAsync(Action<ActorsBuilder> build)
        => ActorsTestHost.StartAsync(actors => build(actors.UseDatabase(_database)), _log.AddTo);

    internal sealed record Nothing;

    [Saga(Name)]
    internal sealed class Original : SagaDefinition<Nothing>
    {
        protected override void Build(SagaBuilder<Nothing> saga) => saga.WaitFor<Nothing>("approve", Fortnight);
    }

    [Saga(Name, Superseded = true)]
    internal sealed class Superseded : SagaDefinition<Nothing>
    {
        protected override void Build(SagaBuilder<Nothing> saga) => saga.WaitFor<Nothing>("approve", Fortnight);
    }

    [Saga(Name)]
    internal sealed class Changed : SagaDefinition<Nothing>
    {
        protected override void Build(SagaBuilder<Nothing> saga) => saga
            .WaitFor<Nothing>("approve", Fortnight)
            .WaitFor<Nothing>("sign", Fortnight);
    }

    [Saga(Name, Version = 2)]
    internal sealed class Next : SagaDefinition<Nothing>
    {
        protected override void Build(SagaBuilder<Nothing> saga) => saga.WaitFor<Nothing>("sign", Fortnight);
    }
}
