using System.Collections.Concurrent;
using Actors.EntityFrameworkCore;
using Actors.Tests.Model.Builds;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>An application that deposits through the databases of its tenants, which it creates at run time.</summary>
internal sealed class TenantOutboxes : Feature
{
    private readonly List<Effect> _saved = [];
    private readonly ConcurrentDictionary<string, bool> _tenants = [];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("actors-model-");

    internal override void AddTo(ActorsBuilder actors) => actors.Services
        .AddScoped(_ => new Tenants(_tenants.Keys))
        .AddDbContext<TenantBooks>((scope, options) => options.UseSqlite(ConnectionStringOf(scope.GetRequiredService<Tenants>().Current)))
        .AddActorsOutbox<TenantBooks>(outbox => outbox.UseTenants<Tenants>());

    [Step(1)]
    internal async Task SaveInTenant(ModelAccount account, int choice)
    {
        var tenant = $"tenant-{choice % 3}";
        await using var scope = World.Host.Services.CreateAsyncScope();
        var books = BooksOf(scope, tenant);
        await books.Database.EnsureCreatedAsync();
        _tenants[tenant] = true;

        var token = World.NewName("tenant-outbox");
        books.SendCommand(account.Id, new FirstBuild.Deposit(token, 100, FirstBuild.Level.Gold));
        var effect = account.Ask(token, "A message in a tenant's database takes effect once");
        effect.Doubt();
        _saved.Add(effect);
        await books.SaveChangesAsync();
    }

    internal override async Task<bool> RepairAsync()
    {
        var outbox = World.Host.Services.GetRequiredService<Outbox<TenantBooks>>();
        foreach (var failed in await outbox.ListFailedAsync())
        {
            await (failed.ErrorCode == "target-purged" ? outbox.DropAsync(failed.Id) : outbox.RetryAsync(failed.Id));
        }

        foreach (var tenant in _tenants.Keys)
        {
            await using var scope = World.Host.Services.CreateAsyncScope();
            if (await BooksOf(scope, tenant).Set<OutboxMessage>().AnyAsync()) return true;
        }

        return false;
    }

    internal override Task CheckAsync()
    {
        foreach (var effect in _saved) effect.Acknowledge();
        return Task.CompletedTask;
    }

    internal override void CleanUp() => _folder.Delete(recursive: true);

    private static TenantBooks BooksOf(AsyncServiceScope scope, string tenant)
    {
        scope.ServiceProvider.GetRequiredService<Tenants>().Current = tenant;
        return scope.ServiceProvider.GetRequiredService<TenantBooks>();
    }

    private string ConnectionStringOf(string? tenant)
    {
        var file = Path.Combine(_folder.FullName, tenant ?? throw new InvalidOperationException("No tenant was resolved."));
        return $"Data Source={file};Pooling=False";
    }

    private sealed class TenantBooks(DbContextOptions<TenantBooks> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }

    private sealed class Tenants(ICollection<string> all) : IOutboxTenants
    {
        internal string? Current { get; set; }

        public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
            => Task.FromResult<IReadOnlyList<string>>([.. all]);

        public Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken)
        {
            Current = tenant;
            return proceed();
        }
    }
}
