using Actors.Clustering;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Clustering;

public sealed class SiloRetryFilterTests
{
    [Theory]
    [InlineData("The database does not exist on the server: 99")]
    [InlineData("ERR DB index is out of range")]
    public async Task A_client_does_not_wait_for_a_database_that_Redis_does_not_have(string error)
    {
        var options = new ClusteringOptions { Provider = ClusteringProvider.Redis, Redis = "redis://127.0.0.1:1/99" };
        var filter = new SiloRetryFilter(Options.Create(options), new FakeLogger<SiloRetryFilter>(), TimeProvider.System);
        var refusal = await Assert.ThrowsAsync<Actors.Hosting.ActorsSetupException>(() => filter.ShouldRetryConnectionAttempt(
            new StackExchange.Redis.RedisCommandException(error), TestContext.Current.CancellationToken));
        Assert.StartsWith("Redis at 127.0.0.1:1 has no database", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_without_silos_says_once_which_cluster_it_waits_for()
    {
        var logger = new FakeLogger<SiloRetryFilter>();
        var options = new ClusteringOptions { Provider = ClusteringProvider.Redis, Redis = "127.0.0.1:1", ClusterId = "nobody" };
        var filter = new SiloRetryFilter(Options.Create(options), logger, TimeProvider.System);
        for (var i = 0; i < 2; i++)
        {
            Assert.True(await filter.ShouldRetryConnectionAttempt(new SiloUnavailableException(), TestContext.Current.CancellationToken));
        }

        Assert.Contains("No silo of the cluster 'nobody' responds", Assert.Single(logger.Collector.GetSnapshot()).Message, StringComparison.Ordinal);
    }
}
