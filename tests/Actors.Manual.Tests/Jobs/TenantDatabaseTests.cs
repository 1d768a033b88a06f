using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Jobs;

/// <summary>The examples of the page on the outbox that concern tenants, audits and the health check.</summary>
public sealed class TenantDatabaseTests
{
    [Fact]
    public async Task A_job_leaves_the_database_of_a_new_tenant_and_is_not_audited()
    {
        using var folder = new TempFolder();
        var catalog = new Catalog();
        await using var host = await ActorsTestHost.StartAsync(builder =>
        {
            builder.AddJob<Greet>().Services.AddSingleton(catalog).AddScoped<Tenant>();
            builder.Services.AddDbContext<OrdersDb>((scope, options) => options.UseSqlite(ConnectionStringOf(scope)));
            builder.Services.AddActorsOutbox<OrdersDb>(outbox => outbox.UseTenants<Tenants>());
            builder.Services.AddActorsOutbox<OrdersDb>(outbox => outbox.TagHealthCheck("alerts"));
        });
        await using var request = host.Services.CreateAsyncScope();
        request.ServiceProvider.GetRequiredService<Tenant>().Id = "acme";
        var db = request.ServiceProvider.GetRequiredService<OrdersDb>();
        await db.Database.EnsureCreatedAsync(Cancel);
        catalog.Ids = ["acme"];

        var id = db.Enqueue(new Greeting("Ada"));
        var audited = db.ChangeTracker.Entries().Where(entry => !entry.Metadata.IsActorsTable());
        Assert.Empty(audited);
        await db.SaveChangesAsync(Cancel);
        await host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(JobStatus.Succeeded, (await host.Client.Jobs.Get<Greeting>(id).DescribeAsync(Cancel)).Status);

        string ConnectionStringOf(IServiceProvider scope)
        {
            var tenant = scope.GetRequiredService<Tenant>().Id ?? throw new InvalidOperationException("No tenant was resolved.");
            return $"Data Source={folder.Combine(tenant)};Pooling=False";
        }
    }

    public sealed class Tenants(Catalog catalog, Tenant current) : IOutboxTenants
    {
        public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
            => await catalog.ListIdsAsync(cancellationToken);

        public Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken)
        {
            current.Id = tenant;
            return proceed();
        }
    }

    public sealed class Catalog
    {
        internal string[] Ids { get; set; } = [];

        internal Task<string[]> ListIdsAsync(CancellationToken cancellationToken) => Task.FromResult(Ids).WaitAsync(cancellationToken);
    }

    public sealed class Tenant
    {
        internal string? Id { get; set; }
    }

    private sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }

    private sealed record Greeting(string Name);

    private sealed class Greet : IJob<Greeting>
    {
        public Task RunAsync(Greeting input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
