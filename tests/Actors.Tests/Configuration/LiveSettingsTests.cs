using System.Text;
using Actors.Entities.Documents;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using static Actors.Tests.Configuration.SettingsApplication;

namespace Actors.Tests.Configuration;

public sealed class LiveSettingsTests(SettingsNode node) : IClassFixture<SettingsNode>, IAsyncDisposable
{
    private const string Good = """{"Shop":{"Greeting":"Hello"}}""";

    private readonly string _document = $"settings-{Guid.NewGuid():N}";
    private WebApplication? _app;

    public async ValueTask DisposeAsync()
    {
        if (_app is null) return;
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    [Fact]
    public async Task A_document_has_the_same_settings_as_a_file()
    {
        const string json = """
            {"S":{"text":"ä\n\"","n":1.50,"big":1e3,"on":true,"none":null,"empty":{},"nothing":[],"list":[1,{"a":[2]}],"x:y":"z","":"e"}}
            """;
        var app = await StartAsync(json);
        var file = new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json))).Build();
        Assert.Equal(file.GetSection("S").AsEnumerable(), app.Configuration.GetSection("S").AsEnumerable());
    }

    [Fact]
    public async Task A_secret_is_its_value()
        => Assert.Equal("hunter2", (await StartAsync("""{"Password":{"$actors-secret":"hunter2"}}""")).Configuration["Password"]);

    [Fact]
    public async Task Removed_keys_disappear()
    {
        var app = await StartAsync("""{"List":["a","b"],"Old":1}""");
        await node.PutAsync(_document, """{"List":["c"]}""");
        await Eventually.HoldsAsync(() => app.Configuration["Old"] is null);
        Assert.Equal(["c"], app.Configuration.GetSection("List").Get<string[]>()!);
    }

    [Fact]
    [SecondTier]
    public async Task Each_invalid_document_is_logged_once_without_its_values_and_the_last_good_settings_stay()
    {
        (string? Json, string Reason)[] faults =
        [
            ("\"hunter2\"", "not a JSON object"),
            ("""["hunter2"]""", "not a JSON object"),
            ("""{"Shop":{"Greeting":"hunter2"},"shop:greeting":"hunter2"}""", "The key 'shop:greeting' occurs twice"),
            ("""{"Keys":{"$actors-secret":{"hunter2":1,"HUNTER2":2}}}""", "A key inside a secret occurs twice"),
            ("""{"actors":{"Http":{"AllowUnauthenticated":"hunter2"}}}""", "It sets 'Actors'"),
            ("""{"Kestrel:Limits:MaxRequestBodySize":"hunter2"}""", "It sets 'Kestrel'"),
            ("""{"otel_service_name":"hunter2"}""", "It sets 'OTEL_*'"),
            ($$"""{"List":[{{string.Join(',', Enumerable.Range(0, 10_001))}}]}""", "more than 10000 settings"),
            ($$"""{"{{new string('k', 1025)}}":1}""", "more than 1024 characters"),
            (null, "It does not exist"),
        ];
        var app = await StartAsync(Good);
        var document = node.Client.Entities.Get<Document>(_document);
        foreach (var (index, (json, reason)) in faults.Index())
        {
            if (json is null) await document.ExecuteAsync(new Document.Delete(), cancellationToken: Cancel);
            else await node.PutAsync(_document, json);
            await Eventually.HoldsAsync(() => app.Logged(LogLevel.Error).Count > index && Stale(_document) == 1);
            Assert.Contains(reason, app.Logged(LogLevel.Error)[index], StringComparison.Ordinal);
            Assert.Equal("Hello", app.Configuration["Shop:Greeting"]);
        }

        // Time for several polls, which must not repeat the error.
        await Task.Delay(TimeSpan.FromSeconds(1), Cancel);
        await node.PutAsync(_document, """{"Shop":{"Greeting":"Welcome"}}""");
        await Eventually.HoldsAsync(() => app.Configuration["Shop:Greeting"] == "Welcome" && Stale(_document) == 0);
        Assert.Equal(faults.Length, app.Logged(LogLevel.Error).Count);
        Assert.DoesNotContain(app.Logged(LogLevel.Error), error => error.Contains("hunter2", StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task An_expiry_is_noticed_although_it_has_no_event()
    {
        var app = await StartAsync(Good);
        await node.PutAsync(_document, Good, ttlSeconds: 1);
        await Eventually.HoldsAsync(() => Stale(_document) == 1);
        Assert.Equal("Hello", app.Configuration["Shop:Greeting"]);
    }

    [Fact]
    public async Task A_listener_that_throws_is_logged_without_the_value_and_does_not_end_the_following()
    {
        var app = await StartAsync(Good, builder => builder.Services.Configure<ShopOptions>(builder.Configuration.GetSection("Shop")));
        var shop = app.Services.GetRequiredService<IOptionsMonitor<ShopOptions>>();
        var seen = 0;
        using var listener = shop.OnChange(options => Volatile.Write(ref seen, options.PageSize));

        await node.PutAsync(_document, """{"Shop":{"PageSize":"hunter2"}}""");
        await Eventually.HoldsAsync(() => app.Logged(LogLevel.Error).Count > 0);
        await node.PutAsync(_document, """{"Shop":{"PageSize":7}}""");
        await Eventually.HoldsAsync(() => Volatile.Read(ref seen) == 7);

        Assert.DoesNotContain("hunter2", Assert.Single(app.Logged(LogLevel.Error)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_settings_survive_when_another_source_is_inserted()
    {
        var app = await StartAsync(Good);
        ((IConfigurationBuilder)app.Configuration).Sources.Insert(0, new MemoryConfigurationSource());
        ((IConfigurationRoot)app.Configuration).Reload();
        Assert.Equal("Hello", app.Configuration["Shop:Greeting"]);
    }

    [Theory]
    [InlineData(null, "It does not exist")]
    [InlineData("[]", "not a JSON object")]
    public async Task An_application_does_not_start_without_its_settings(string? json, string reason)
    {
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(json));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        Assert.Empty(_app!.Urls);
    }

    [Fact]
    public async Task An_application_does_not_start_its_web_server_beside_the_first_read()
    {
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(
            () => StartAsync(Good, builder => builder.Services.Configure<HostOptions>(host => host.ServicesStartConcurrently = true)));
        Assert.Contains("ServicesStartConcurrently", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_optional_document_is_followed_although_the_first_read_precedes_the_connection()
    {
        await node.PutAsync(_document, Good);
        var builder = NewClient(node.Port).AddActorsConfiguration(_document, optional: true);
        builder.Services.Configure<HostOptions>(host => host.ServicesStartConcurrently = true);
        _app = builder.Build();
        await _app.StartAsync(Cancel);
        await Eventually.HoldsAsync(() => _app.Configuration["Shop:Greeting"] == "Hello");
    }

    [Fact]
    public void Mistakes_in_the_registration_are_refused()
    {
        Assert.Throws<ActorsSetupException>(() => NewBuilder().AddActorsConfiguration("settings"));
        Assert.Throws<ArgumentException>(() => NewClient(node.Port).AddActorsConfiguration("a/b"));
        Assert.Throws<ArgumentException>(() => NewClient(node.Port).AddActorsConfiguration("settings", section: ""));
        Assert.Throws<ArgumentException>(() => NewClient(node.Port).AddActorsConfiguration("settings", section: "Actors:Security"));
    }

    private async Task<WebApplication> StartAsync(string? json, Action<WebApplicationBuilder>? configure = null)
    {
        if (json is not null) await node.PutAsync(_document, json);
        var builder = NewClient(node.Port).AddActorsConfiguration(_document);
        configure?.Invoke(builder);
        _app = builder.Build();
        await _app.StartAsync();
        return _app;
    }
}
