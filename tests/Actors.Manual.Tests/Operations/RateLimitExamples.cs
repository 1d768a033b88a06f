using System.Net;
using System.Threading.RateLimiting;
using Actors.RateLimits;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Operations;

[SecondTier]
public sealed class RateLimitExamples
{
    [Fact]
    public async Task The_middleware_refuses_the_request_after_the_limit()
    {
        var builder = CreateBuilder();
        var exports = new RateLimit("exports", limit: 10, period: TimeSpan.FromHours(1));
        builder.Services.AddRateLimiter(options =>
        {
            options.AddPolicy("exports", context =>
            {
                var actors = context.RequestServices.GetRequiredService<ActorsClient>();
                return actors.RateLimits.GetPartition(exports, context.User.Identity?.Name ?? "");
            });
            options.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
            options.OnRejected = (rejected, _) =>
            {
                if (rejected.Lease.TryGetMetadata(MetadataName.RetryAfter, out var wait))
                {
                    rejected.HttpContext.Response.Headers.RetryAfter = $"{wait.TotalSeconds}";
                }

                return ValueTask.CompletedTask;
            };
        });

        await using var app = builder.Build();
        app.UseRateLimiter();
        app.MapGet("/export", () => "...").RequireRateLimiting("exports");
        await app.StartAsync();
        using var http = Applications.ClientOf(app);

        var responses = await Task.WhenAll(Enumerable.Range(0, 11).Select(_ => http.GetAsync("/export")));

        var refused = Assert.Single(responses, response => !response.IsSuccessStatusCode);
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.InRange(refused.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 240, 360);
        await app.StopAsync();
    }

    [Fact]
    public async Task Code_takes_permits_itself()
    {
        await using var app = CreateBuilder().Build();
        await app.StartAsync();
        var actors = app.Services.GetRequiredService<ActorsClient>();

        var mails = new RateLimit("mails", limit: 500, period: TimeSpan.FromHours(24)) { AllowWhenUnavailable = false };
        var decision = await actors.RateLimits.AcquireAsync(mails, key: "tenant-7", permits: 20);
        if (!decision.IsAllowed) Console.WriteLine($"Try again in {decision.RetryAfter}.");

        using RateLimiter limiter = actors.RateLimits.CreateLimiter(mails, key: "tenant-7");
        using var lease = await limiter.AcquireAsync(permitCount: 490);

        Assert.Equal((true, 480, false), (decision.IsAllowed, decision.Remaining, lease.IsAcquired));
        await app.StopAsync();
    }

    private static WebApplicationBuilder CreateBuilder()
    {
        var builder = Applications.CreateBuilder("--Actors:Storage:Provider=Memory", "--Actors:Client:AttemptTimeout=00:00:30");
        builder.AddActorsServer();
        return builder;
    }
}
