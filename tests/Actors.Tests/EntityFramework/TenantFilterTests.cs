using System.Collections.Concurrent;
using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.EntityFramework;

/// <summary>An application with tenants that sets no context.</summary>
public sealed class TenantFilterTests
{
    [Theory]
    [InlineData(false, "entered #")]
    [InlineData(true, "entered #, filtered #")]
    public async Task Jobs_with_one_key_each_run_in_their_tenant_which_is_entered_before_an_own_filter(bool hasFilter, string expected)
    {
        using var folder = new TempFolder();
        var runs = new ConcurrentQueue<string>();
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            if (hasFilter) actors.Services.AddActorsFilter<OwnFilter>();
            actors.AddJob<Reindex>().Services.AddSingleton(runs).AddScoped<Selection>()
                .AddDbContext<Books>((scope, options) => options.UseSqlite($"Data Source={folder.Combine(TenantOf(scope))};Pooling=False"))
                .AddActorsOutbox<Books>(outbox => outbox.UseTenants<Tenants>());
        });

        foreach (var tenant in Tenants.All)
        {
            await using var request = host.Services.CreateAsyncScope();
            request.ServiceProvider.GetRequiredService<Selection>().Select(tenant, "request");
            var books = request.ServiceProvider.GetRequiredService<Books>();
            await books.Database.EnsureCreatedAsync(Cancel);
            books.Enqueue(new Reindexing(), new() { Key = "reindex-1", Replace = true, Delay = TimeSpan.FromHours(1) });
            await books.SaveChangesAsync(Cancel);
        }

        await host.SettleAsync(cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromHours(2));
        await host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(Tenants.All.Select(tenant => $"{tenant}: {expected.Replace("#", tenant)}"), runs.Order());

        static string TenantOf(IServiceProvider scope)
            => scope.GetRequiredService<Selection>().Tenant ?? throw new InvalidOperationException("No tenant was resolved.");
    }

    private sealed class Selection
    {
        internal string? Tenant { get; private set; }

        internal List<string> History { get; } = [];

        internal void Select(string tenant, string how)
        {
            Tenant = tenant;
            History.Add($"{how} {tenant}");
        }
    }

    private sealed class Tenants(Selection selection) : IOutboxTenants
    {
        internal static IReadOnlyList<string> All => ["acme", "bolt"];

        public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken) => Task.FromResult(All);

        public Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken)
        {
            selection.Select(tenant, "entered");
            return proceed();
        }
    }

    private sealed class OwnFilter(Selection selection) : IActorsFilter
    {
        public Task InvokeAsync(ActorsCall call, Func<Task> proceed)
        {
            selection.Select(call.Context["tenant"], "filtered");
            return proceed();
        }
    }

    private sealed record Reindexing;

    private sealed class Reindex(Selection selection, ConcurrentQueue<string> runs) : IJob<Reindexing>
    {
        public Task RunAsync(Reindexing input, JobContext job, CancellationToken cancellationToken)
        {
            runs.Enqueue($"{job.Context.Tenant}: {string.Join(", ", selection.History)}");
            return Task.CompletedTask;
        }
    }
}
