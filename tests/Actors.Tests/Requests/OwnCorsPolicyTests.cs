using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Cors;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Requests;

/// <summary>An application with MapActors has public endpoints of its own, whose CORS policy allows any origin.</summary>
public sealed class OwnCorsPolicyTests
{
    private const string Public = "public";

    private static readonly string[] OurRoutes = ["/v1/locks", "/console/", "/console/app.js", "/openapi/v1.json", "/livez", "/readyz"];

    [Fact]
    public async Task An_endpoint_that_names_a_policy_is_left_to_it()
    {
        await using var app = Build(services => services.AddCors(cors => cors.AddPolicy(Public, policy => policy.AllowAnyOrigin())));
        app.UseCors();
        app.MapActors();
        app.MapGet("/attribute", [EnableCors(Public)] () => "mine");
        app.MapGet("/named", () => "mine").RequireCors(Public);
        app.MapGet("/inline", () => "mine").RequireCors(policy => policy.AllowAnyOrigin());
        app.MapGet("/partner", () => "mine").RequireCors(policy => policy.WithOrigins("https://partner.example"));
        app.MapGet("/none", () => "mine");
        await app.StartAsync(Cancel);

        var responses = await GetAsync(app, "/attribute", "/named", "/inline", "/partner", "/none");

        Assert.Equal(["200 *", "200 *", "200 *", "200", "403"], responses);
    }

    [Theory]
    [InlineData("default, before")]
    [InlineData("default, after")]
    [InlineData("named")]
    [InlineData("inline")]
    public async Task A_policy_for_all_endpoints_opens_only_those_of_the_application(string how)
    {
        await using var app = Build(services => services.AddCors(cors =>
        {
            cors.AddPolicy(Public, policy => policy.AllowAnyOrigin());
            if (how.StartsWith("default", StringComparison.Ordinal)) cors.DefaultPolicyName = Public;
        }));
        if (how == "default, before") app.UseCors();
        if (how == "named") app.UseCors(Public);
        if (how == "inline") app.UseCors(policy => policy.AllowAnyOrigin());
        app.MapActors();
        if (how == "default, after") app.UseCors();
        app.MapGet("/mine", () => "mine");
        app.MapGet("/disabled", [DisableCors] () => "mine");
        await app.StartAsync(Cancel);

        Assert.Equal(["200 *", "403"], await GetAsync(app, "/mine", "/disabled"));
        Assert.All(await GetAsync(app, OurRoutes), response => Assert.StartsWith("403", response, StringComparison.Ordinal));
    }

    private static WebApplication Build(Action<IServiceCollection> addCors)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UseMemory());
        addCors(builder.Services);
        return builder.Build();
    }

    /// <summary>Returns the status and the allowed origin of each response to a page of another site.</summary>
    private static async Task<List<string>> GetAsync(WebApplication app, params string[] paths)
    {
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        var responses = new List<string>();
        foreach (var path in paths)
        {
            using var response = await http.RequestAsync(
                HttpMethod.Get, path, body: null, ("Origin", "https://other.example"), ("Sec-Fetch-Site", "cross-site"));
            response.Headers.TryGetValues("Access-Control-Allow-Origin", out var allowed);
            responses.Add($"{(int)response.StatusCode} {allowed?.Single()}".TrimEnd());
        }

        return responses;
    }
}
