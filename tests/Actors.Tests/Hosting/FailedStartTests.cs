using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Hosting;

public sealed class FailedStartTests
{
    /// <summary>The reason is on standard error. Stack traces of the host, and of a silo that could not leave its cluster, would hide it.</summary>
    [Fact]
    public async Task An_address_that_is_in_use_ends_the_program_and_logs_no_errors()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        using var logs = new FakeLoggerProvider();
        var builder = WebApplication.CreateBuilder([$"--Actors:Http:Urls=http://{other.LocalEndpoint}"]);
        builder.Logging.ClearProviders().AddProvider(logs);
        builder.AddActorsServer(actors => actors.UseMemory());
        Assert.Equal(3, await builder.RunActorsAsync());
        Assert.All(logs.Collector.GetSnapshot(), log => Assert.True(log.Level < LogLevel.Warning, $"{log.Category}: {log.Message}"));
    }
}
