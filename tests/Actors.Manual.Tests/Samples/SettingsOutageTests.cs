using System.Net.Http.Json;
using Actors.Tests.Configuration;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;
using static Actors.Tests.Configuration.SettingsApplication;

namespace Actors.Manual.Tests.Samples;

// Shares the collection of OrdersTests: two cores run four at once, so a fifth long one would start late.
[SecondTier]
[Collection(LongestFirst.Mark + nameof(OrdersTests))]
public sealed class SettingsOutageTests
{
    [Fact]
    public async Task While_the_cluster_is_away_the_last_good_settings_stay_and_a_cache_computes_without_its_lock()
    {
        var port = FreePorts.Next();
        var settings = new Dictionary<string, string> { ["Actors:Silo:GatewayPort"] = $"{port}" };
        await using var node = await NodeProcess.StartSiloAsync(settings, Cancel);
        await PutAsync(node.Http, "Hello");
        var builder = NewClient(port, "--Actors:Client:CallTimeout=2s").AddActorsConfiguration("outage", optional: true);
        builder.Services.AddFusionCache().WithActorsDistributedLocker();
        await using var app = builder.Build();
        await app.StartAsync();
        await Eventually.HoldsAsync(() => app.Configuration["greeting"] == "Hello");

        // This client's calls outlast the test's deadlines, so its cache must not wait for them.
        var patientBuilder = NewClient(port, "--Actors:Client:CallTimeout=2m");
        patientBuilder.Services.AddFusionCache().WithActorsDistributedLocker();
        await using var patient = patientBuilder.Build();
        await patient.StartAsync();
        var cache = patient.Services.GetRequiredService<IFusionCache>();

        var holder = cache.GetOrSetAsync("held", _ =>
        {
            node.Kill();
            return Task.FromResult(5);
        });
        Assert.Equal(5, await holder.AsTask().WaitAsync(Eventually.DefaultTimeout));
        var impatient = new FusionCacheEntryOptions().SetDistributedLockTimeout(TimeSpan.FromMilliseconds(50));
        var missing = cache.GetOrSetAsync("missing", _ => Task.FromResult(6), impatient).AsTask();
        var computing = app.Services.GetRequiredService<IFusionCache>().GetOrSetAsync("key", _ => Task.FromResult(7)).AsTask();
        Assert.Equal(7, await computing.WaitAsync(Eventually.DefaultTimeout));
        Assert.Equal(6, await missing.WaitAsync(Eventually.DefaultTimeout));
        await Eventually.HoldsAsync(() => Stale("outage") == 1);
        Assert.Equal("Hello", app.Configuration["greeting"]);
        Assert.Contains("cannot be read", app.Logged(LogLevel.Warning)[^1], StringComparison.Ordinal);

        await using var restarted = await ShopNode.StartAsync(node.Settings);
        await PutAsync(restarted.Http, "Welcome");
        await Eventually.HoldsAsync(() => app.Configuration["greeting"] == "Welcome" && Stale("outage") == 0);
        await Task.WhenAll(app.StopAsync(), patient.StopAsync());
    }

    private static async Task PutAsync(HttpClient http, string greeting)
        => (await http.PutAsJsonAsync("/v1/entities/document/outage", new { greeting })).EnsureSuccessStatusCode();
}
