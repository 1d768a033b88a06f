using System.Security.Cryptography;
using Actors.Tests.Silos;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Cluster.Tests.Browser;

/// <summary>tests/console/bearer.js uses the console of an application that has only a login by JWT.</summary>
[SecondTier]
public sealed class BearerLoginTests
{
    private static readonly NodeJs Node = new("console");
    private static readonly SymmetricSecurityKey Key = new(RandomNumberGenerator.GetBytes(32));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_console_works_with_the_applications_token()
    {
        if (Node.Missing is { } missing) Assert.Skip(missing);
        if (ServerBinaries.FindChromium() is not { } chromium)
        {
            Assert.Skip(ServerBinaries.ChromiumMissing);
            return;
        }

        await using var cluster = await SiloCluster.StartAsync(1);
        await using var plain = await StartAsync(cluster, isCustomized: false);
        await using var customized = await StartAsync(cluster, isCustomized: true);
        var token = new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
        {
            Claims = new Dictionary<string, object> { ["sub"] = "ann" },
            SigningCredentials = new SigningCredentials(Key, SecurityAlgorithms.HmacSha256),
        });
        var pictures = Path.Combine(Repository.Root, "artifacts", "console");

        await Node.RunAsync(
            ["--test-reporter=spec", "bearer.js", plain.Urls.Single(), chromium, pictures, customized.Urls.Single(), token], Cancel);
    }

    /// <param name="cluster">The silos.</param>
    /// <param name="isCustomized">Whether it gives its users rights, buffers responses, and writes a 401 without a challenge.</param>
    private static async Task<WebApplication> StartAsync(SiloCluster cluster, bool isCustomized)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(cluster.Grains).AddAuthorization();
        builder.AddActorsHttp();
        if (isCustomized) builder.Services.AddActorsUsers(_ => ["*:operate:*", "*:write:*"]);
        builder.Services.AddAuthentication().AddJwtBearer(jwt =>
        {
            jwt.TokenValidationParameters = new() { IssuerSigningKey = Key, ValidateIssuer = false, ValidateAudience = false };
            if (isCustomized) jwt.Events = new JwtBearerEvents { OnChallenge = RefuseAsync };
        });
        var application = builder.Build();
        if (isCustomized) application.Use(BufferAsync);
        application.MapGroup("/jobs").RequireAuthorization().MapActorsApi();
        application.MapGroup("/jobs").RequireAuthorization().MapActorsConsole();
        application.MapGroup("/alone").MapActorsConsole();
        await application.StartAsync(Cancel);
        return application;
    }

    /// <summary>Holds each response until it is complete, as an audit does, unless the request asks for a stream.</summary>
    private static async Task BufferAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Headers.Accept == "text/event-stream")
        {
            await next(context);
            return;
        }

        var body = context.Response.Body;
        using var buffer = new MemoryStream();
        context.Response.Body = buffer;
        await next(context);
        context.Response.Body = body;
        if (buffer.Length > 0) await body.WriteAsync(buffer.ToArray(), context.RequestAborted);
    }

    private static Task RefuseAsync(JwtBearerChallengeContext challenge)
    {
        challenge.HandleResponse();
        challenge.Response.StatusCode = StatusCodes.Status401Unauthorized;
        return challenge.Response.WriteAsJsonAsync(new { title = "UnauthorizedException", traceId = "1" });
    }
}
