using System.Data.Common;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>An application has its context on PostgreSQL, and a test replaces that.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class TestSetupTests(SqliteBooks app) : IDisposable
{
    private static readonly Dictionary<string, Action<IServiceCollection, Action<DbContextOptionsBuilder>>> Replacements = new()
    {
        ["remove-all"] = (services, use) => services.RemoveAll<IDbContextOptionsConfiguration<Books>>().AddDbContext<Books>(use),
        ["remove-single"] = (services, use) =>
        {
            services.Remove(services.Single(service => service.ServiceType == typeof(IDbContextOptionsConfiguration<Books>)));
            services.AddDbContext<Books>(use);
        },
        ["remove-by-argument"] = (services, use)
            => Remove(services, type => type == typeof(Books) || type.GenericTypeArguments.Contains(typeof(Books)))
                .AddDbContext<Books>(use),
        ["remove-by-name"] = (services, use)
            => Remove(services, type => type.FullName!.Contains("EntityFrameworkCore")).AddDbContext<Books>(use),
        ["pool"] = (services, use) => Remove(services, type => type.Name.Contains("DbContextOptions") || type == typeof(Books))
            .AddDbContextPool<Books>(use),
        ["own-options"] = (services, use) => services.RemoveAll<DbContextOptions<Books>>().AddSingleton(Build(use)),
        ["scoped-options"] = (services, use)
            => services.AddScoped(scope => Build(options => use(options.UseApplicationServiceProvider(scope)))),
        ["own-context"] = (services, use) => services.AddScoped(_ => new Books(Build(use))),
    };

    private readonly TempFolder _folder = new();
    private readonly SqliteConnection _shared = new("DataSource=:memory:");

    public static MatrixTheoryData<string, string> Setups => new(Replacements.Keys, ["file", "in-memory", "shared-connection"]);

    public void Dispose()
    {
        _shared.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Setups))]
    public async Task The_messages_of_a_replaced_context_are_delivered_in_order(string replacement, string database)
    {
        var id = $"{replacement}-{database}";
        using var instance = await StartAsync(replacement, database);

        await OutboxSpec.SaveAsync(instance, books => books.SendCommand(id, new Append("a")));
        await OutboxSpec.SaveAsync(instance, books => books.SendCommand(id, new Append("b")));
        if (database == "shared-connection") await DrainAsync(instance);

        Assert.Equal(["a", "b"], await Eventually.ReadAsync(() => app.EntriesAsync(id), entries => entries.Length == 2));
        await instance.StopAsync(Cancel);
    }

    [Theory]
    [InlineData("remove-all")]
    [InlineData("own-options")]
    public async Task A_shared_connection_sends_only_what_is_committed(string replacement)
    {
        var id = $"committed-{replacement}";
        using var instance = await StartAsync(replacement, "shared-connection");
        using var scope = instance.Services.CreateScope();
        var books = scope.ServiceProvider.GetRequiredService<Books>();

        await using (await books.Database.BeginTransactionAsync(Cancel)) await SendAsync("rolled back");
        await using (var transaction = await books.Database.BeginTransactionAsync(Cancel))
        {
            await SendAsync("first");
            await transaction.CreateSavepointAsync("partly", Cancel);
            await SendAsync("rolled back to a savepoint");
            await transaction.RollbackToSavepointAsync("partly", Cancel);
            await SendAsync("last");
            await transaction.CommitAsync(Cancel);
        }

        await DrainAsync(instance);

        Assert.Equal(["first", "last"], await app.EntriesAsync(id));
        await instance.StopAsync(Cancel);

        Task SendAsync(string text)
        {
            books.SendCommand(id, new Append(text));
            return books.SaveChangesAsync(Cancel);
        }
    }

    [Fact]
    public async Task A_shared_connection_holds_its_messages_until_the_test_settles()
    {
        using var shared = await StartAsync("remove-all", "shared-connection");
        await OutboxSpec.SaveAsync(shared, books => books.SendCommand("held", new Append("held")));

        using var prompt = await StartAsync("remove-all", "in-memory");
        await OutboxSpec.SaveAsync(prompt, books => books.SendCommand("held", new Append("prompt")));
        await Eventually.ReadAsync(() => app.EntriesAsync("held"), entries => entries.Contains("prompt"));
        await DrainAsync(shared);

        Assert.Equal(["prompt", "held"], await app.EntriesAsync("held"));
        Assert.Single(shared.Services.GetFakeLogCollector().GetSnapshot(), line => line.Message.Contains("SettleAsync"));
        await Task.WhenAll(shared.StopAsync(Cancel), prompt.StopAsync(Cancel));
    }

    [Fact]
    public async Task The_relay_leaves_no_connection_in_the_pool_of_a_file_that_a_test_may_delete()
    {
        using var instance = app.NewInstance(options => options.UseSqlite($"Data Source={_folder.Combine("again.db")}"));
        var relay = DbContextOutbox.Find(instance.Services, typeof(Books))!.Shards.All.Single().Database;
        using var scope = instance.Services.CreateScope();
        var database = scope.ServiceProvider.GetRequiredService<Books>().Database;
        await database.EnsureCreatedAsync(Cancel);

        var connectionString = await relay.UseOpenAsync((_, connection, _) => Task.FromResult(connection.ConnectionString), Cancel);
        await database.EnsureDeletedAsync(Cancel);

        // Only a race between two threads brings a connection to the deleted file back into the pool.
        Assert.False(new SqliteConnectionStringBuilder(connectionString).Pooling);
    }

    [Fact]
    public async Task A_message_in_memory_can_fail_and_be_dropped()
    {
        using var instance = await StartAsync("remove-all", "in-memory");
        var outbox = instance.Services.GetRequiredService<Outbox<Books>>();
        var health = instance.Services.GetRequiredService<HealthCheckService>();

        await OutboxSpec.SaveAsync(instance, books => books.SignalSaga<Deliver>("in-memory", "accepted", new Approval("ada")));

        var failed = await Eventually.ReadAsync(() => outbox.ListFailedAsync(cancellationToken: Cancel), messages => messages.Count > 0);
        Assert.Equal(HealthStatus.Degraded, (await health.CheckHealthAsync(Cancel)).Status);
        Assert.True(await outbox.DropAsync(failed.Single().Id, Cancel));
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(Cancel)).Status);
        await instance.StopAsync(Cancel);
    }

    [Fact]
    public async Task Contexts_that_share_a_connection_to_a_file_save_rows_but_no_messages()
    {
        await using DbConnection connection = new SqliteConnection($"Data Source={_folder.Combine("shared.db")};Pooling=False");
        using var instance = app.NewInstance(options => options.UseSqlite(connection));
        await OutboxSpec.SaveAsync(instance, books => books.Database.EnsureCreated());
        await instance.StartAsync(Cancel);

        await OutboxSpec.SaveAsync(instance, books => books.Lines.Add(new Line { Text = "row" }));
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(
            () => OutboxSpec.SaveAsync(instance, books => books.SendCommand("shared-file", new Append("a"))));

        Assert.Contains("connection string", refusal.Message);
        await instance.StopAsync(Cancel);
    }

    private static Task DrainAsync(IHost instance) => instance.Services.GetRequiredService<IPendingWork>().DrainAsync(Cancel);

    private static DbContextOptions<Books> Build(Action<DbContextOptionsBuilder> use)
    {
        var options = new DbContextOptionsBuilder<Books>();
        use(options);
        return options.Options;
    }

    private static IServiceCollection Remove(IServiceCollection services, Func<Type, bool> isRemoved)
    {
        foreach (var service in services.Where(service => isRemoved(service.ServiceType)).ToList()) services.Remove(service);
        return services;
    }

    private async Task<IHost> StartAsync(string replacement, string database)
    {
        var name = _folder.Combine("books.db");
        await _shared.OpenAsync(Cancel);
        var instance = app.NewInstance(services =>
        {
            services.AddDbContext<Books>(options => options.UseNpgsql()).AddActorsOutbox<Books>();
            Replacements[replacement](services, options => _ = database switch
            {
                "file" => options.UseSqlite($"Data Source={name};Pooling=False"),
                "in-memory" => options.UseInMemoryDatabase(name),
                _ => options.UseSqlite(_shared),
            });
            return services;
        });
        await OutboxSpec.SaveAsync(instance, books => books.Database.EnsureCreated());
        await instance.StartAsync(Cancel);
        return instance;
    }
}
