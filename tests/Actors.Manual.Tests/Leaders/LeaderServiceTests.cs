using System.Collections.Concurrent;
using Actors.Leaders;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Leaders;

/// <summary>The leader service of docs/leaders.md, and the ways in which its term ends.</summary>
[SecondTier]
public sealed class LeaderServiceTests
{
    [Fact]
    public async Task The_service_runs_after_the_election()
    {
        string[] args = ["--urls=http://127.0.0.1:0", "--Actors:Storage:Provider=Memory", "--Logging:LogLevel:Default=None"];

        var builder = WebApplication.CreateBuilder(args);
        builder.AddActorsServer();
        builder.Services.AddSingleton<IOutbox, Outbox>();
        builder.Services.AddLeaderService<Mailer>("mailer");

        await using var app = builder.Build();
        await app.StartAsync();
        var outbox = (Outbox)app.Services.GetRequiredService<IOutbox>();
        await Eventually.HoldsAsync(() => !outbox.Terms.IsEmpty);
        await app.StopAsync();
    }

    [Fact]
    public async Task A_service_that_throws_runs_again_in_a_new_term()
    {
        var outbox = new Outbox { FailsFirstTerm = true };

        await using var host = await StartMailerAsync(outbox);

        await Eventually.HoldsAsync(() => outbox.Terms.Count >= 2);
    }

    [Fact]
    public async Task A_service_that_returns_runs_again_in_a_new_term()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Services.AddLeaderService<Once>("once"));

        await Eventually.ReadAsync(() => host.Client.Leaders.DescribeAsync("once"), role => role.Terms.Length >= 2);
    }

    [Fact]
    public async Task A_service_that_loses_the_role_is_cancelled()
    {
        var outbox = new Outbox();
        await using var host = await StartMailerAsync(outbox);
        await Eventually.HoldsAsync(() => !outbox.Terms.IsEmpty);

        await host.AdvanceAsync(TimeSpan.FromMinutes(1));

        await Eventually.HoldsAsync(() => outbox.Terms[outbox.Terms.Keys.Min()].IsCancellationRequested);
    }

    [Fact]
    public async Task Observers_see_the_options_and_the_value_of_a_service()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: builder =>
        {
            builder.Services.AddLeaderService<Primary>("primary", options =>
            {
                options.Campaign = new CampaignOptions { Ttl = TimeSpan.FromSeconds(30), Priority = 10 };
                options.OnOverrun = OverrunAction.FailFast;
            });
        });

        var role = await Eventually.ReadAsync(() => host.Client.Leaders.DescribeAsync("primary"), role => role.Value is not null);

        Assert.Equal(("https://node-1.example", 10), (role.Value, role.Leaders[0].Priority));
    }

    private static Task<ActorsTestHost> StartMailerAsync(Outbox outbox)
        => ActorsTestHost.StartAsync(silo: silo => silo.Services.AddSingleton<IOutbox>(outbox).AddLeaderService<Mailer>("mailer"));

    private sealed class Outbox : IOutbox
    {
        public ConcurrentDictionary<long, CancellationToken> Terms { get; } = [];

        public bool FailsFirstTerm { get; init; }

        public Task SendPendingAsync(long fencingToken, CancellationToken cancellationToken)
        {
            Terms[fencingToken] = cancellationToken;
            return FailsFirstTerm && Terms.Count == 1 ? throw new IOException("The mail server is down.") : Task.CompletedTask;
        }
    }

    private sealed class Once : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken stopping) => Task.CompletedTask;
    }

    private sealed class Primary : ILeaderService
    {
        public async Task RunAsync(LeaderContext context, CancellationToken stopping)
        {
            await context.ProclaimAsync("https://node-1.example", stopping);
            await Task.Delay(Timeout.Infinite, stopping);
        }
    }
}
