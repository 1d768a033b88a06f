using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Actors.Tests.Hosting;

/// <summary>Serilog replaces the logger factory, and so ignores the filters of Microsoft's.</summary>
public sealed class SerilogTests : ILogEventSink
{
    private readonly ConcurrentQueue<LogEvent> _events = new();

    private List<string> Sources => [.. _events.Select(entry => $"{entry.Properties[Constants.SourceContextPropertyName]}".Trim('"'))];

    void ILogEventSink.Emit(LogEvent logEvent) => _events.Enqueue(logEvent);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_start_and_some_calls_log_a_few_lines(bool isSerilogFirst)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        if (isSerilogFirst) builder.Services.AddSerilog(log => log.WriteTo.Sink(this), preserveStaticLogger: true);
        builder.AddActorsServer(actors => actors.UseMemory());
        if (!isSerilogFirst) builder.Host.UseSerilog((_, log) => log.WriteTo.Sink(this), preserveStaticLogger: true);
        await using var app = builder.Build();

        await app.StartAsync(Cancel);
        await using var held = await app.Services.GetRequiredService<ActorsClient>().Locks.AcquireAsync("a", cancellationToken: Cancel);

        Assert.DoesNotContain("Polly", Sources);
        Assert.Contains("Microsoft.Hosting.Lifetime", Sources);
        Assert.True(Sources.Count <= 15, string.Join(Environment.NewLine, Sources));
    }

    [Theory]
    [InlineData("Orleans.Runtime.Catalog", LogLevel.Information, "", false)]
    [InlineData("Orleans.Runtime.Catalog", LogLevel.Warning, "", true)]
    [InlineData("Orleans.Runtime.Silo", LogLevel.Warning, "", false)]
    [InlineData("OrleansShop.Cart", LogLevel.Information, "", true)]
    [InlineData("Shop", LogLevel.Debug, "all at Debug", true)]
    [InlineData("Orleans.Runtime.Catalog", LogLevel.Information, "setting", true)]
    [InlineData("Polly", LogLevel.Information, "setting", false)]
    [InlineData("Orleans.Runtime.Catalog", LogLevel.Information, "override", true)]
    [InlineData("Polly", LogLevel.Information, "override", false)]
    public async Task A_user_gets_the_lines_that_are_asked_for(string category, LogLevel level, string wish, bool isLogged)
    {
        var builder = WebApplication.CreateBuilder(wish == "setting" ? ["--Logging:LogLevel:Orleans=Information"] : []);
        builder.AddActorsServer(actors => actors.UseMemory());
        builder.Services.AddSerilog(Configure, preserveStaticLogger: true);
        await using var app = builder.Build();

        var logger = app.Services.GetRequiredService<ILoggerFactory>().CreateLogger(category);
        logger.Log(level, default, "A line.", exception: null, (text, _) => text);

        Assert.Equal((isLogged, isLogged), (logger.IsEnabled(level), Sources.Contains(category)));

        void Configure(LoggerConfiguration log)
        {
            log.WriteTo.Sink(this);
            if (wish == "all at Debug") log.MinimumLevel.Debug();
            if (wish == "override") log.MinimumLevel.Override("Orleans", LogEventLevel.Debug);
        }
    }
}
