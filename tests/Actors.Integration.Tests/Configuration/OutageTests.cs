using System.Net.Http.Json;
using Actors.Integration.Tests.Samples;
using Actors.Tests.Support;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static Actors.Integration.Tests.Configuration.SettingsApplication;

namespace Actors.Integration.Tests.Configuration;

public sealed class OutageTests(SingleNode node) : IClassFixture<SingleNode>
{
    [Fact]
    public async Task The_last_good_settings_stay_while_the_cluster_is_away_and_follow_again_afterwards()
    {
        await PutAsync("Hello");
        await using var app = NewClient(node.Port, "--Actors:Client:CallTimeout=2s").AddActorsConfiguration("outage").Build();
        await app.StartAsync();

        node.Process.Kill();
        await Eventually.HoldsAsync(() => Stale("outage") == 1);
        Assert.Equal("Hello", app.Configuration["greeting"]);
        Assert.Contains("cannot be read", app.Logged(LogLevel.Warning)[^1], StringComparison.Ordinal);

        await node.Process.StartAsync(TestContext.Current.CancellationToken);
        await PutAsync("Welcome");
        await Eventually.HoldsAsync(() => app.Configuration["greeting"] == "Welcome" && Stale("outage") == 0);
        await app.StopAsync();
    }

    private async Task PutAsync(string greeting)
        => (await node.Process.Http.PutAsJsonAsync("/v1/entities/document/outage", new { greeting })).EnsureSuccessStatusCode();
}
