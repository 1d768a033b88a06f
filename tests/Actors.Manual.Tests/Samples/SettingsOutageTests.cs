using System.Net.Http.Json;
using Actors.Tests.Configuration;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;
using static Actors.Tests.Configuration.SettingsApplication;

namespace Actors.Manual.Tests.Samples;

[SecondTier]
[Collection(LongestFirst.Mark + nameof(SettingsOutageTests))]
public sealed class SettingsOutageTests(SingleNode node) : IClassFixture<SingleNode>
{
    [Fact]
    public async Task While_the_cluster_is_away_the_last_good_settings_stay_and_a_cache_computes_without_its_lock()
    {
        await PutAsync("Hello");
        var builder = NewClient(node.Port, "--Actors:Client:CallTimeout=2s").AddActorsConfiguration("outage", optional: true);
        builder.Services.AddFusionCache().WithActorsDistributedLocker();
        await using var app = builder.Build();
        await app.StartAsync();
        await Eventually.HoldsAsync(() => app.Configuration["greeting"] == "Hello");

        // This client's calls outlast the test's deadlines, so its cache must not wait for them.
        var patientBuilder = NewClient(node.Port, "--Actors:Client:CallTimeout=2m");
        patientBuilder.Services.AddFusionCache().WithActorsDistributedLocker();
        await using var patient = patientBuilder.Build();
        await patient.StartAsync();
        var cache = patient.Services.GetRequiredService<IFusionCache>();

        var holder = cache.GetOrSetAsync("held", _ =>
        {
            node.Process.Kill();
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

        await node.Process.StartAsync(TestContext.Current.CancellationToken);
        await PutAsync("Welcome");
        await Eventually.HoldsAsync(() => app.Configuration["greeting"] == "Welcome" && Stale("outage") == 0);
        await Task.WhenAll(app.StopAsync(), patient.StopAsync());
    }

    private async Task PutAsync(string greeting)
        => (await node.Process.Http.PutAsJsonAsync("/v1/entities/document/outage", new { greeting })).EnsureSuccessStatusCode();
}
