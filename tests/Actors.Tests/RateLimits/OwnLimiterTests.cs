using System.Threading.RateLimiting;
using Actors.RateLimits;
using Actors.Tests.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Tests.RateLimits;

/// <summary>A limit of Actors beside an application's own limiter, in ASP.NET Core's middleware.</summary>
public sealed class OwnLimiterTests(SettingsNode node) : IClassFixture<SettingsNode>
{
    private const int Requests = 14;
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly string _key = Guid.NewGuid().ToString();

    [Theory]
    [InlineData("fixed")]
    [InlineData("sliding")]
    [InlineData("bucket")]
    public async Task A_global_limiter_counts_a_request_once(string kind)
    {
        var ours = Limit(1_000);
        Assert.Equal(10, await CountPassedAsync(global: Partitioned(Own(kind, 10)), policy: Ours(ours)));
        Assert.Equal(990, await RemainingAsync(ours));
    }

    [Fact]
    public async Task A_global_concurrency_limiter_gets_its_permit_back_also_from_refused_requests()
    {
        var global = Partitioned(Own("concurrency", 1));
        Assert.Equal(10, await CountPassedAsync(global, policy: Ours(Limit(10))));
        Assert.Equal(1, global.GetStatistics(new DefaultHttpContext())!.CurrentAvailablePermits);
    }

    [Fact]
    public async Task A_request_that_our_limit_refuses_costs_the_global_limiter_one_permit()
    {
        var global = Partitioned(Own("fixed", 100));
        Assert.Equal(3, await CountPassedAsync(global, policy: Ours(Limit(3))));
        Assert.Equal(100 - Requests, global.GetStatistics(new DefaultHttpContext())!.CurrentAvailablePermits);
    }

    [Fact]
    public async Task Ours_as_the_global_limiter_and_the_endpoints_own_policy_each_count_a_request_once()
    {
        var ours = Limit(1_000);
        Assert.Equal(10, await CountPassedAsync(global: Partitioned(Ours(ours)), policy: Own("fixed", 10)));
        Assert.Equal(1_000 - Requests, await RemainingAsync(ours));
    }

    [Theory]
    [InlineData(true, 1_000 - Requests)]
    [InlineData(false, 990)]
    public async Task Each_limiter_of_a_global_chain_counts_a_request_once(bool isOursFirst, int remaining)
    {
        var ours = Limit(1_000);
        PartitionedRateLimiter<HttpContext>[] chain = [Partitioned(Own("fixed", 10)), Partitioned(Ours(ours))];
        if (isOursFirst) Array.Reverse(chain);

        Assert.Equal(10, await CountPassedAsync(PartitionedRateLimiter.CreateChained(chain), RateLimitPartition.GetNoLimiter("")));
        Assert.Equal(remaining, await RemainingAsync(ours));
    }

    [Fact]
    public async Task Each_limiter_of_a_policys_chain_counts_a_request_once_if_ours_is_first()
    {
        var ours = Limit(1_000);
        var chain = RateLimitPartition.Get(
            "", key => RateLimiter.CreateChained(node.Client.RateLimits.CreateLimiter(ours, _key), Own("fixed", 10).Factory(key)));

        Assert.Equal(10, await CountPassedAsync(global: null, chain));
        Assert.Equal(1_000 - Requests, await RemainingAsync(ours));
    }

    [Fact]
    public async Task A_request_whose_caller_has_left_still_passes_limiters_that_are_not_ours()
        => Assert.Equal(10, await CountPassedAsync(Partitioned(Own("fixed", 10)), RateLimitPartition.GetNoLimiter(""), isAborted: true));

    [Fact]
    public async Task A_request_that_is_aborted_before_ours_is_asked_returns_its_permit()
    {
        var global = Partitioned(Own("concurrency", 1));
        Assert.Equal(0, await CountPassedAsync(global, policy: Ours(Limit(10)), isAborted: true));
        Assert.Equal(1, global.GetStatistics(new DefaultHttpContext())!.CurrentAvailablePermits);
    }

    [Fact]
    public async Task The_options_of_the_middleware_are_read_after_live_settings()
    {
        await node.PutAsync(_key, """{"Limit":"3"}""");
        var builder = NewBuilder();
        builder.AddActorsConfiguration(_key);
        string? seen = null;
        builder.Services.AddRateLimiter(_ => seen = builder.Configuration["Limit"]);
        await using var app = builder.Build();
        app.UseRateLimiter();

        await app.StartAsync(Cancel);
        await app.StopAsync(Cancel);

        Assert.Equal("3", seen);
    }

    private static RateLimit Limit(int permits) => new("own", permits, Day) { AllowWhenUnavailable = false };

    private static PartitionedRateLimiter<HttpContext> Partitioned(RateLimitPartition<string> partition)
        => PartitionedRateLimiter.Create<HttpContext, string>(_ => partition);

    private static RateLimitPartition<string> Own(string kind, int permits) => kind switch
    {
        "fixed" => RateLimitPartition.GetFixedWindowLimiter("", _ => new() { PermitLimit = permits, Window = Day }),
        "sliding" => RateLimitPartition.GetSlidingWindowLimiter(
            "", _ => new() { PermitLimit = permits, Window = Day, SegmentsPerWindow = 2 }),
        "bucket" => RateLimitPartition.GetTokenBucketLimiter(
            "", _ => new() { TokenLimit = permits, TokensPerPeriod = 1, ReplenishmentPeriod = Day }),
        _ => RateLimitPartition.GetConcurrencyLimiter("", _ => new() { PermitLimit = permits }),
    };

    private WebApplicationBuilder NewBuilder()
    {
        var builder = SettingsApplication.NewBuilder();
        builder.Services.AddSingleton(node.Orleans).AddSingleton<IGrainFactory>(node.Orleans).AddActorsClient();
        return builder;
    }

    private RateLimitPartition<string> Ours(RateLimit limit) => node.Client.RateLimits.GetPartition(limit, _key);

    private async Task<int> RemainingAsync(RateLimit limit) => (await node.Client.RateLimits.AcquireAsync(limit, _key, 0)).Remaining;

    private async Task<int> CountPassedAsync(
        PartitionedRateLimiter<HttpContext>? global, RateLimitPartition<string> policy, bool isAborted = false)
    {
        var builder = NewBuilder();
        builder.Services.AddRateLimiter(options => options.AddPolicy("policy", _ => policy).GlobalLimiter = global);
        await using var app = builder.Build();
        var options = app.Services.GetRequiredService<IOptions<RateLimiterOptions>>().Value;
        Assert.Same(global, options.GlobalLimiter);

        var passed = 0;
        app.Use((context, next) =>
        {
            if (isAborted) context.RequestAborted = new CancellationToken(canceled: true);
            return next(context);
        });
        app.UseRateLimiter();
        app.MapGet("/", void () => Interlocked.Increment(ref passed)).RequireRateLimiting("policy");
        await app.StartAsync();

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        for (var request = 0; request < Requests; request++) (await http.GetAsync("/")).Dispose();

        Assert.Same(global, options.GlobalLimiter);
        await app.StopAsync();
        return passed;
    }
}
