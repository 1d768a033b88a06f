using System.Text.Json;
using Actors.Entities.Documents;
using Actors.Tests.Configuration;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.FeatureManagement;

namespace Actors.Manual.Tests.Operations;

[SecondTier]
public sealed class LiveSettingsExamples(SettingsNode node) : IClassFixture<SettingsNode>
{
    [Fact]
    public async Task Options_and_feature_flags_of_a_web_API_follow_the_document()
    {
        await node.PutAsync("settings", """{"Shop":{"Greeting":"Hello"},"FeatureManagement":{"NewCheckout":false}}""");
        var builder = SettingsApplication.NewClient(node.Port);

        builder.AddActorsConfiguration("settings");
        builder.Services.Configure<ShopOptions>(builder.Configuration.GetSection("Shop"));
        builder.Services.AddFeatureManagement();

        var app = builder.Build();
        app.MapGet("/greeting", (IOptionsMonitor<ShopOptions> shop) => shop.CurrentValue.Greeting);
        app.MapGet("/checkout", async (IFeatureManager features) => await features.IsEnabledAsync("NewCheckout") ? "new" : "old");

        await using var disposed = app;
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        Assert.Equal(("Hello", "old"), (await http.GetStringAsync("/greeting"), await http.GetStringAsync("/checkout")));

        await node.PutAsync("settings", """{"Shop":{"Greeting":"Welcome"},"FeatureManagement":{"NewCheckout":true}}""");
        await Eventually.ReadAsync(() => http.GetStringAsync("/greeting"), greeting => greeting == "Welcome");
        await Eventually.ReadAsync(() => http.GetStringAsync("/checkout"), checkout => checkout == "new");
        await app.StopAsync();
    }

    [Fact]
    public async Task A_silo_starts_without_an_optional_document_and_follows_it_once_it_exists()
    {
        var builder = SettingsApplication.NewBuilder("--Actors:Storage:Provider=Memory", "--Shop:Greeting=Hello");

        builder.AddActorsServer();
        builder.AddActorsConfiguration("shop", optional: true, section: "Shop");

        await using var app = builder.Build();
        await app.StartAsync();
        Assert.Equal(("Hello", 0), (app.Configuration["Shop:Greeting"], SettingsApplication.Stale("shop")));

        var shop = app.Services.GetRequiredService<ActorsClient>().Entities.Get<Document>("shop");
        await shop.ExecuteAsync(new Document.Put(JsonElement.Parse("""{"Greeting":"Welcome","Actors":"Two"}""")));
        await Eventually.HoldsAsync(() => app.Configuration["Shop:Greeting"] == "Welcome");

        await shop.ExecuteAsync(new Document.Patch(JsonElement.Parse("""{"Greeting":null}""")));
        await Eventually.HoldsAsync(() => app.Configuration["Shop:Greeting"] == "Hello");
        await app.StopAsync();
        Assert.Empty(app.Logged(LogLevel.Error));
    }
}
