using System.Collections.Concurrent;
using System.Net;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Requests;

/// <summary>The configuration in deploy/nginx, before two ports that stand for front ends.</summary>
[SecondTier]
public sealed class LoadBalancerTests
{
    private const string Leases = "/v1/locks/a/leases";

    // nginx leaves a failed front end alone for two seconds, which it counts in whole seconds.
    private static readonly TimeSpan Restart = TimeSpan.FromSeconds(3.5);

    // So large that nginx keeps it in a file.
    private static readonly string Body = new('x', 100_000);

    private readonly ConcurrentQueue<(string Line, string Key, string Body)> _attempts = [];

    [Theory]
    [InlineData(Leases, 2, HttpStatusCode.OK, 3)]
    [InlineData("/v1/tokens", 1, HttpStatusCode.GatewayTimeout, 1)]
    public async Task A_request_that_may_be_repeated_outlasts_the_stops_of_all_front_ends(
        string path, int stops, HttpStatusCode status, int attempts)
    {
        var answered = await PostAsync(path, context =>
        {
            if (_attempts.Count <= stops) context.Response.StatusCode = StatusCodes.Status504GatewayTimeout;
            return Task.CompletedTask;
        });

        Assert.Equal(status, answered);
        Assert.Equal(attempts, _attempts.Count);
    }

    [Fact]
    public async Task A_request_outlasts_the_crashes_of_all_front_ends()
    {
        var answered = await PostAsync(Leases, async context =>
        {
            if (_attempts.Count == 2) await Task.Delay(Restart, context.RequestAborted);
            if (_attempts.Count <= 2) context.Abort();
        });

        Assert.Equal(HttpStatusCode.OK, answered);
    }

    /// <summary>Sends one request through nginx, and checks that all its attempts are the same request with the same key.</summary>
    private async Task<HttpStatusCode> PostAsync(string path, RequestDelegate answer)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0;http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var fronts = builder.Build();
        fronts.Run(async context =>
        {
            var request = context.Request;
            using var reader = new StreamReader(request.Body);
            var body = await reader.ReadToEndAsync(context.RequestAborted);
            _attempts.Enqueue(($"{request.Method} {request.Path}", $"{request.Headers["Idempotency-Key"]}", body));
            await answer(context);
        });
        await fronts.StartAsync(Cancel);
        await using var balancer = await NginxServer.TryStartAsync(fronts.Urls.Select(url => new Uri(url).Port), Cancel);
        Assert.SkipWhen(balancer is null, ServerBinaries.NginxMissing);

        using var content = new StringContent(Body);
        using var response = await balancer.Http.PostAsync(path, content, Cancel);

        var sent = Assert.Single(_attempts.Distinct());
        Assert.Equal(($"POST {path}", Body), (sent.Line, sent.Body));
        Assert.NotEmpty(sent.Key);
        return response.StatusCode;
    }
}
