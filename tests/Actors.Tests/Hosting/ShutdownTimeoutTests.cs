using Actors.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Hosting;

/// <summary>How long a host that Actors runs may take to stop.</summary>
public sealed class ShutdownTimeoutTests
{
    [Theory]
    [InlineData("--other=1", 120)]
    [InlineData("--shutdownTimeoutSeconds=600", 600)]
    [InlineData("--shutdownTimeoutSeconds=30", 30)]
    public async Task The_setting_replaces_our_default(string argument, int seconds)
    {
        await using var application = Build(WebApplication.CreateBuilder([argument]));

        Assert.Equal(TimeSpan.FromSeconds(seconds), TimeoutOf(application));
    }

    [Fact]
    public async Task The_applications_code_replaces_our_default()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromHours(1));

        await using var application = Build(builder);

        Assert.Equal(TimeSpan.FromHours(1), TimeoutOf(application));
    }

    [Fact]
    public void A_value_that_the_host_ignores_is_refused()
    {
        var builder = WebApplication.CreateBuilder(["--shutdownTimeoutSeconds=10m"]);

        var refusal = Assert.Throws<StartRefusedException>(() => Build(builder));

        Assert.StartsWith("shutdownTimeoutSeconds is '10m', which has no effect.", refusal.Message, StringComparison.Ordinal);
    }

    private static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.ConfigureServer();
        return builder.Build();
    }

    private static TimeSpan TimeoutOf(WebApplication application)
        => application.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
}
