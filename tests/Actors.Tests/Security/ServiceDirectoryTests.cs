using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Security;

/// <summary>Callers and the background rotation handle only <see cref="HttpRequestException"/>.</summary>
public sealed class ServiceDirectoryTests
{
    [Theory]
    [InlineData(200, "text/html", "<h1>Back soon</h1>")]
    [InlineData(200, "application/json", "[]")]
    [InlineData(200, "application/json", "")]
    [InlineData(502, "application/problem+json", "{}")]
    public async Task An_answer_of_a_proxy_is_a_failed_request(int status, string type, string body)
    {
        await using var proxy = await StartAsync(context => Results.Text(body, type, statusCode: status).ExecuteAsync(context));
        using var directory = DirectoryAt(proxy);

        await Assert.ThrowsAsync<HttpRequestException>(() => directory.PublishAsync("orders", "key", TimeSpan.FromHours(1), Cancel));
        await Assert.ThrowsAsync<HttpRequestException>(() => directory.AcceptAsync("orders", "token", Cancel));
        await Assert.ThrowsAsync<HttpRequestException>(() => directory.FindKeyAsync("orders", "id", Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task Requests_that_wait_for_a_key_share_one_timeout()
    {
        var requests = 0;
        await using var frozen = await StartAsync(context =>
        {
            Interlocked.Increment(ref requests);
            return Task.Delay(Eventually.DefaultTimeout, context.RequestAborted);
        });
        using var directory = DirectoryAt(frozen);

        var lookups = Enumerable.Range(0, 4).Select(service => directory.FindKeyAsync($"service-{service}", "id", Cancel)).ToList();

        foreach (var lookup in lookups) await Assert.ThrowsAsync<HttpRequestException>(() => lookup);
        Assert.InRange(requests, 0, 1);
    }

    private static ServiceDirectory DirectoryAt(WebApplication server)
        => new(Options.Create(new ServiceTokensOptions { Url = new Uri(server.Urls.First()) }), TimeProvider.System);

    private static async Task<WebApplication> StartAsync(RequestDelegate answer)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var server = builder.Build();
        server.Run(answer);
        await server.StartAsync(Cancel);
        return server;
    }
}
