using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster.Tests.Packages;

/// <summary>An advisory about a dependency can appear on any day after a release.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class AdvisoryTests
{
    [Fact]
    public async Task An_advisory_warns_a_user_and_fails_only_the_audit()
    {
        await using var advisories = await StartAdvisoriesAsync();
        await using var machine = new UserMachine();

        var output = await machine.RunAsync($$"""
            source='<add key="mock" value="{{advisories.Urls.Single()}}/index.json" allowInsecureConnections="true" />'
            sed "s,</configuration>,<auditSources>$source</auditSources>&," nuget.config >audit.config
            restore() {
                dotnet restore '{{Repository.Root}}/src/Actors.Storage' --configfile audit.config --force -p:ArtifactsPath="$PWD/out" "$@"
            }
            restore
            restore -p:FailOnAdvisory=true || echo "The audit has failed."
            """, Cancel);

        Assert.Contains("warning NU1904", output, StringComparison.Ordinal);
        Assert.Contains("error NU1904", output, StringComparison.Ordinal);
        Assert.Contains("\nThe audit has failed.", output, StringComparison.Ordinal);
    }

    /// <summary>A source of NuGet's audit that calls every version of one dependency critical.</summary>
    private static async Task<WebApplication> StartAdvisoriesAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var source = builder.Build();
        source.MapGet("/index.json", (HttpRequest request) => Json(
            $$"""{"version":"3.0.0","resources":[{"@id":"http://{{request.Host}}/pages","@type":"VulnerabilityInfo/6.7.0"}]}"""));
        source.MapGet("/pages", (HttpRequest request) => Json(
            $$"""[{"@name":"base","@id":"http://{{request.Host}}/base","@updated":"2026-01-01T00:00:00Z"}]"""));
        source.MapGet("/base", () => Json(
            """{"system.io.hashing":[{"url":"https://example.com/advisory","severity":3,"versions":"[0.0.1, )"}]}"""));
        await source.StartAsync(Cancel);
        return source;

        static IResult Json(string text) => Results.Text(text, "application/json");
    }
}
