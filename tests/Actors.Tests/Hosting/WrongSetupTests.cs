using Actors.Hosting;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Hosting;

/// <summary>Calls that are missing, or exclude each other, end the start with one sentence that says what to do.</summary>
public sealed class WrongSetupTests
{
    [Fact]
    public void A_process_has_a_silo_or_a_client()
    {
        var server = Create();
        server.AddActorsServer();
        Assert.Contains("Remove builder.AddActorsClient()", Assert.Throws<ActorsSetupException>(() => server.AddActorsClient()).Message, StringComparison.Ordinal);

        var client = Create();
        client.AddActorsClient();
        Assert.Contains("Remove builder.AddActorsClient()", Assert.Throws<ActorsSetupException>(() => client.AddActorsServer()).Message, StringComparison.Ordinal);

        var own = Create();
        own.UseOrleansClient(orleans => orleans.UseLocalhostClustering());
        Assert.Contains("builder.Services.AddActorsClient()", Assert.Throws<ActorsSetupException>(() => own.AddActorsClient()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_client_needs_Orleans()
    {
        var builder = Create();
        builder.AddActorsHttp();
        Assert.Contains("needs a silo or an Orleans client", await StartAsync<ActorsSetupException>(builder), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_needs_AddActors()
    {
        var builder = Create();
        builder.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next()));
        builder.Services.AddActorsClient();
        Assert.Contains("silo.AddActors", await StartAsync<ActorsSetupException>(builder), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Storage:Provider", "Memory")]
    [InlineData("ConnectionStrings:actors-postgres", "Host=other")]
    public async Task A_setting_that_comes_too_late_is_not_ignored(string key, string value)
    {
        var builder = Create();
        builder.AddActorsServer();
        builder.Configuration[key] = value;
        var refusal = await Assert.ThrowsAnyAsync<OptionsValidationException>(() => builder.Build().StartOrDisposeAsync(Cancel));
        Assert.Contains($"{key} was changed after", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_of_a_cluster_has_no_localhost_clustering()
    {
        const string Advice = "Remove UseLocalhostClustering";
        var nowhere = $"Host=127.0.0.1;Port={LoopbackPorts.Next()};Username=app;Database=app";

        var before = Create();
        before.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next()));
        var refusal = Assert.Throws<ActorsSetupException>(() => before.AddActorsServer(Cluster));
        Assert.Contains(Advice, refusal.Message, StringComparison.Ordinal);

        var after = Create();
        after.AddActorsServer(Cluster);
        after.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next()));
        Assert.Contains(Advice, await StartAsync<OptionsValidationException>(after), StringComparison.Ordinal);

        void Cluster(ActorsBuilder actors) => actors.UsePostgres(nowhere).UsePostgresClustering(nowhere);
    }

    private static WebApplicationBuilder Create()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        return builder;
    }

    private static async Task<string> StartAsync<TException>(WebApplicationBuilder builder)
        where TException : Exception
    {
        await using var app = builder.Build();
        return (await Assert.ThrowsAsync<TException>(() => app.StartOrDisposeAsync(TestContext.Current.CancellationToken))).Message;
    }
}
