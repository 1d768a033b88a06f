using Actors.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Hosting;

/// <summary>Invalid settings of logging and of the web server are one line, like those of Actors.</summary>
public sealed class FrameworkSettingsTests
{
    [Theory]
    [InlineData("Logging:LogLevel:Default=verbose", "Logging:LogLevel:Default is 'verbose'. Use one of these: Trace, Debug,")]
    [InlineData("Logging:Console:FormatterOptions:SingleLine=yes", "FormatterOptions:SingleLine")]
    [InlineData("Kestrel:Certificates:Default:Path=missing.pem", "missing.pem")]
    public async Task A_setting_that_the_framework_refuses_is_explained(string setting, string expected)
    {
        var builder = WebApplication.CreateBuilder(["--urls=https://127.0.0.1:0", "--Logging:LogLevel:Microsoft=None", $"--{setting}"]);
        var failure = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await using var application = builder.Build();
            await application.StartAsync(TestContext.Current.CancellationToken);
        });
        Assert.Contains(expected, Assert.Single(FrameworkSettings.Explain(failure, builder.Configuration)), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_failure_is_not_taken_for_a_setting()
    {
        var failure = Assert.Throws<InvalidOperationException>(() => Array.Empty<int>().First());
        Assert.Empty(FrameworkSettings.Explain(failure, new ConfigurationBuilder().Build()));
    }
}
