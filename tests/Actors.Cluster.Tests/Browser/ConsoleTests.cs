using Actors.Outbound;
using Actors.Tests.Silos;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Cluster.Tests.Browser;

/// <summary>tests/console opens the console of a front end in a browser, and uses it.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(ConsoleTests))]
public sealed class ConsoleTests
{
    private static readonly NodeJs Node = new("console");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Its_scripts_use_only_names_that_exist()
    {
        if (Node.Missing is { } missing) Assert.Skip(missing);
        await Node.RunAsync(["node_modules/typescript/bin/tsc"], Cancel);
    }

    [Fact]
    public async Task It_shows_a_cluster_and_its_problems_in_a_browser()
    {
        if (Node.Missing is { } missing) Assert.Skip(missing);
        if (ServerBinaries.FindChromium() is not { } chromium)
        {
            Assert.Skip(ServerBinaries.ChromiumMissing);
            return;
        }

        await using var cluster = await SiloCluster.StartAsync(3, (_, actors) => actors
            .AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly)
            .AddEntity<Parcel>().AddEntity<Carrier>().AddEntity<MailServer>().AddSaga<ShipParcel>().AddJob<ImportContacts>()
            .Services.AddActorsFilter<EmptyFilter>().Configure<OutboundOptions>(options => options.Allow = ["127.0.0.1"]));
        await using var frontEnd = Create(cluster, builder => builder.Services.AddSubscriber<Pager>("page-on-call", options => options.On("role", "leader-resigned").Attempts = 1));
        frontEnd.MapPost("/test/kill-silo", async () =>
        {
            await cluster.KillAsync();
            await cluster.RecordLossAsync();
            return Results.NoContent();
        });
        frontEnd.MapPut("/test/jobs/{id}", async (ActorsClient actors, string id, string path) =>
        {
            using var tenant = ActorsContext.Set("tenant", "<u>acme");
            await actors.Jobs.EnqueueAsync(new ContactFile(path), new() { Id = id, Tags = ["tenant:acme"] });
            return Results.NoContent();
        });
        await frontEnd.StartAsync(Cancel);
        var token = new string('7', 64);
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, token, Cancel);
        await using var guarded = Create(cluster, builder => builder.Configuration["Actors:Security:OwnerTokenFile"] = file);
        await guarded.StartAsync(Cancel);
        File.Delete(file);
        await Node.RunAsync(
            ["--test-reporter=spec", "suite.js", frontEnd.Urls.Single(), chromium, Path.Combine(Repository.Root, "artifacts", "console"), guarded.Urls.Single(), token], Cancel);
    }

    private static WebApplication Create(SiloCluster cluster, Action<WebApplicationBuilder> configure)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(cluster.Grains);
        builder.AddActorsHttp();
        configure(builder);
        var application = builder.Build();
        application.MapActors();
        return application;
    }
}
