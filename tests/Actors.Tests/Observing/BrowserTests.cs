using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Observing;

[SecondTier]
public sealed class BrowserTests
{
    private static readonly NodeJs Node = new("console");

    [Fact]
    public async Task A_page_shows_the_status_of_a_saga_and_open_streams_do_not_delay_a_shutdown()
    {
        if (Node.Missing is { } missing) Assert.Skip(missing);
        if (ServerBinaries.FindChromium() is not { } chromium)
        {
            Assert.Skip(ServerBinaries.ChromiumMissing);
            return;
        }

        var builder = WebApplication.CreateBuilder(["--Actors:Http:Urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UseMemory().AddEntity<Basket>().AddSaga<Meal>());
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromHours(1));
        await using var app = builder.Build();
        app.MapActorsApi();
        app.MapGet("/", () => Results.File(Path.Combine(Repository.Root, "tests", "console", "meal.html"), "text/html"));
        await app.StartAsync(Cancel);
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        await using var open = await http.FollowAsync("/v1/entities/basket/open/observe");
        await open.NextAsync();

        try
        {
            await Node.RunAsync(["observe.js", app.Urls.Single(), chromium], Cancel);
        }
        finally
        {
            await app.StopAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        }

        Assert.False(await open.MoveAsync());
    }
}
