using System.Text.Json.Nodes;
using Actors.Sagas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Exceptions;

/// <summary>A grain lets our exception escape. It is called from both silos, and from an Orleans client.</summary>
[SecondTier]
public sealed class EscapingExceptionTests(EscapingExceptionTests.Cluster cluster) : IClassFixture<EscapingExceptionTests.Cluster>
{
    [Fact]
    public async Task Every_caller_gets_every_exception()
    {
        foreach (var name in ExceptionSamples.Types.Keys)
        {
            foreach (var grain in cluster.Callers)
            {
                var received = await Assert.ThrowsAnyAsync<Exception>(() => grain.ThrowSampleAsync(name));
                Assert.Equal(ExceptionSamples.Show(ExceptionSamples.Create(name)), ExceptionSamples.Show(received));
            }
        }
    }

    [Fact]
    public Task The_timeout_of_a_lock_is_answered_alike() => AssertProblemAsync(grain => grain.AcquireTwiceAsync(), 503, "lock-held");

    [Fact]
    public Task A_failed_saga_is_answered_alike()
        => AssertProblemAsync(grain => grain.ThrowSampleAsync(nameof(SagaFailedException)), 409, "saga-failed");

    [Theory]
    [InlineData(ActorsErrorCode.NotAllowed, 403, "not-allowed")]
    [InlineData(ActorsErrorCode.Overloaded, 503, "overloaded")]
    public Task A_refusal_is_answered_alike(ActorsErrorCode refused, int status, string code)
        => AssertProblemAsync(grain => grain.RefuseAsync(refused), status, code);

    private async Task AssertProblemAsync(Func<IEscapingGrain, Task> call, int status, string code)
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        foreach (var grain in cluster.Callers)
        {
            var app = new ApplicationBuilder(services);
            app.UseActorsProblems().Run(_ => call(grain));
            using var body = new MemoryStream();
            var context = new DefaultHttpContext { RequestServices = services, Response = { Body = body } };

            await app.Build()(context);

            Assert.Equal((status, code), (context.Response.StatusCode, $"{JsonNode.Parse(body.ToArray())!["code"]}"));
        }
    }

    public sealed class Cluster : IAsyncLifetime
    {
        private readonly InProcessTestCluster _cluster = Build();

        /// <summary>One grain, as its own silo, the other silo and the client see it.</summary>
        internal IEnumerable<IEscapingGrain> Callers => _cluster.Silos
            .Select(silo => silo.ServiceProvider.GetRequiredService<IGrainFactory>())
            .Append(_cluster.Client)
            .Select(grains => grains.GetGrain<IEscapingGrain>("one"));

        public async ValueTask InitializeAsync() => await _cluster.DeployAsync(TestContext.Current.CancellationToken);

        public ValueTask DisposeAsync() => _cluster.DisposeAsync();

        private static InProcessTestCluster Build() => new InProcessTestClusterBuilder(2)
            .AddActors()
            .Build();
    }
}
