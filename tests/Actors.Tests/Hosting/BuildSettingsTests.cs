using System.Diagnostics;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Hosting;

/// <summary>What the project file of an application does to its start.</summary>
[SecondTier]
public sealed class BuildSettingsTests
{
    [Fact]
    public async Task Generating_OpenAPI_starts_no_silo_and_opens_no_store()
    {
        BuildTool.IsSimulated.Value = true;
        using var folder = new TempFolder();
        using var logs = new FakeLoggerProvider();
        var builder = Create(folder);
        builder.Logging.AddProvider(logs);
        builder.Services.AddSingleton<IServer, NoServer>();
        await using var app = builder.Build();
        app.MapActors();

        await app.StartAsync(Cancel);
        var refused = await Assert.ThrowsAsync<ActorsException>(
            () => app.Services.GetRequiredService<ActorsClient>().Locks.AcquireAsync("seed", cancellationToken: Cancel));
        await app.StopAsync(Cancel);

        Assert.Contains("GetDocument.Insider", refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
        Assert.DoesNotContain(logs.Collector.GetSnapshot(), log => log.Level >= LogLevel.Warning);
    }

    [Fact]
    public async Task A_silo_without_reflection_for_JSON_is_refused()
    {
        JsonReflection.IsSimulatedOff.Value = true;
        using var folder = new TempFolder();
        await using var app = Create(folder).Build();

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => app.StartAsync(Cancel));

        Assert.Contains("JsonSerializerIsReflectionEnabledByDefault", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_package_hides_the_store_from_dotnet_watch()
    {
        using var folder = new TempFolder();
        var props = Path.Combine(Repository.Root, "src", "Actors.Storage.Sqlite", "buildTransitive", "Actors.Storage.Sqlite.props");
        var project = $"""<Project Sdk="Microsoft.NET.Sdk.Web"><Import Project="{props}" /></Project>""";
        await File.WriteAllTextAsync(folder.Combine("App.csproj"), project, Cancel);
        var data = Directory.CreateDirectory(folder.Combine("data")).FullName;
        foreach (var name in (string[])["actors.db", "actors.db-wal", "seed.csv"]) File.Create(Path.Combine(data, name)).Dispose();

        string[] arguments = ["msbuild", folder.Combine("App.csproj"), "-getItem:None", "-p:DotNetWatchBuild=true", "-nodeReuse:false"];
        using var msbuild = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        var items = await msbuild.StandardOutput.ReadToEndAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Contains("seed.csv", items, StringComparison.Ordinal);
        Assert.DoesNotContain("actors.db", items, StringComparison.Ordinal);
    }

    private static WebApplicationBuilder Create(TempFolder folder)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0", $"--Actors:Data={folder.Path}"]);
        builder.Logging.ClearProviders();
        return builder.AddActorsServer();
    }

    /// <summary>Like the server of the tool, it has no addresses.</summary>
    private sealed class NoServer : IServer
    {
        public IFeatureCollection Features { get; } = new FeatureCollection();

        public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
            where TContext : notnull
            => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public void Dispose()
        {
        }
    }
}
