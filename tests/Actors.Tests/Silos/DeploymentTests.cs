using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Silos;

/// <summary>
/// A rolling deployment between two builds whose commands and states differ by a member: for a while silos of both are one cluster, and
/// the newer ones send commands that the older ones do not know yet.
/// </summary>
[SecondTier]
public sealed class DeploymentTests
{
    private const int Count = 10;

    [Fact]
    [SagaScenario(13)]
    public async Task No_saga_turns_back_because_its_target_is_of_the_build_before()
    {
        await using var cluster = await SiloCluster.StartAsync(2, (number, actors) =>
        {
            actors.Services.Configure<SagaOptions>(options => options.WaitPeriod = TimeSpan.FromSeconds(1));
            actors.Services.AddSingleton(new Build(IsNewer: number == 0));
            if (number == 0) actors.AddEntity<After.Jar>().AddSaga<After.Filling>();
            else actors.AddEntity<Before.Jar>().AddSaga<Before.Filling>();
        });
        var old = cluster.Silos.Single(silo => !cluster.ServicesOf(silo).GetRequiredService<Build>().IsNewer);
        var (older, newer) = (cluster.GrainsOf(old), cluster.GrainsOf(cluster.Silos.Single(silo => !silo.Equals(old))));
        for (var i = 0; i < Count; i++)
        {
            var jar = older.GetRecordGrain<ICommandGrain>("entity/jar", $"j-{i}");
            Assert.IsType<CommandReply.Done>(await jar.ExecuteAsync(new CommandCall { Command = "fill", Body = """{"amount":1}""" }, Cancel));
        }

        for (var i = 0; i < Count; i++)
        {
            var saga = newer.GetRecordGrain<ISagaGrain>("saga/filling", $"f-{i}");
            Assert.IsType<SagaReply.Done>(await saga.StartAsync(new StartSaga { Input = $$"""{"jar":"j-{{i}}"}""" }, Cancel));
        }

        for (var i = 0; i < Count; i++)
        {
            await Eventually.HoldsAsync(
                async () => (await cluster.Client.Sagas.Get("filling", $"f-{i}").DescribeAsync(Cancel)).Status != SagaStatus.Running);
        }

        await cluster.StopAsync(old);
        for (var i = 0; i < Count; i++)
        {
            var ended = await cluster.Client.Sagas.Get("filling", $"f-{i}").WaitAsync(Eventually.DefaultTimeout, Cancel);
            Assert.True(ended.Status == SagaStatus.Completed, $"{ended}");
            Assert.Equal(3, (int)JsonNode.Parse((await cluster.Client.Entities.DescribeAsync("jar", $"j-{i}", Cancel))!.State)!["amount"]!);
        }
    }

    private sealed record Build(bool IsNewer);

    private static class Before
    {
        internal sealed record Fill(int Amount) : ICommand<Jar, JarState>;

        internal sealed record JarState
        {
            public int Amount { get; init; }
        }

        [Entity("jar")]
        internal sealed class Jar : Entity<JarState>, IHandle<Fill, JarState>
        {
            public HandlerResult<JarState> Handle(Fill command)
            {
                var next = new JarState { Amount = State.Amount + command.Amount };
                return Update(next, next);
            }
        }

        internal sealed record FillingInput(string Jar);

        [Saga("filling")]
        internal sealed class Filling : SagaDefinition<FillingInput>
        {
            protected override void Build(SagaBuilder<FillingInput> saga) => saga.Compensatable("fill", step => step
                .Do<Jar>(x => x.Input.Jar, _ => new Fill(2)).Undo<Jar>(x => x.Input.Jar, _ => new Fill(-2)));
        }
    }

    private static class After
    {
        internal sealed record Fill(int Amount, string? With = null) : ICommand<Jar, JarState>;

        internal sealed record JarState
        {
            public int Amount { get; init; }

            public string? With { get; init; }
        }

        [Entity("jar")]
        internal sealed class Jar : Entity<JarState>, IHandle<Fill, JarState>
        {
            public HandlerResult<JarState> Handle(Fill command)
            {
                var next = new JarState { Amount = State.Amount + command.Amount, With = command.With };
                return Update(next, next);
            }
        }

        internal sealed record FillingInput(string Jar, string? With = null);

        [Saga("filling")]
        internal sealed class Filling : SagaDefinition<FillingInput>
        {
            protected override void Build(SagaBuilder<FillingInput> saga) => saga.Compensatable("fill", step => step
                .Do<Jar>(x => x.Input.Jar, _ => new Fill(2, "sugar")).Undo<Jar>(x => x.Input.Jar, _ => new Fill(-2)));
        }
    }
}
