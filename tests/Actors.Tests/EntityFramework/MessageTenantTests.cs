using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>Which tenant a message has if the application sets none.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class MessageTenantTests(SqliteBooks silo) : IAsyncDisposable
{
    private readonly TenantApp _app = new(silo);
    private readonly string _text = $"{Guid.NewGuid():N}-";

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_job_has_the_tenant_of_its_database(bool buildsOptionsByHand, bool isSynchronous)
    {
        await Task.WhenAll(_app.AddAsync("acme"), _app.AddAsync("bolt"));
        var instance = await _app.StartInstanceAsync(buildsOptionsByHand);

        await TenantApp.SaveAsync(instance, "bolt", books =>
        {
            books.Enqueue(new Memo(_text));
            if (isSynchronous) books.SaveChanges();
        });

        await Eventually.HoldsAsync(async () => await silo.CountLinesAsync($"{_text}bolt") == 1);
    }

    [Fact]
    public async Task A_message_that_an_interceptor_adds_has_the_tenant()
    {
        await _app.AddAsync("acme");
        var database = _app.Catalog["acme"];
        _app.Catalog["acme"] = options => database(options.AddInterceptors(new Enqueuer()));

        await TenantApp.SaveAsync(_app.NewInstance(), "acme", _ => { });

        _app.Catalog["acme"] = database;
        Assert.Equal("acme", await ReadTenantAsync(_app.NewInstance(), "acme"));
    }

    [Fact]
    public async Task The_tenant_of_the_context_wins()
    {
        await _app.AddAsync("acme");
        using var context = ActorsContext.SetTenant("chosen");

        Assert.Equal("chosen", await SaveAndReadTenantAsync(_app.NewInstance(), "acme"));
    }

    [Fact]
    public async Task The_context_of_one_tenant_saves_no_message_in_the_database_of_another_until_it_has_moved_there()
    {
        await Task.WhenAll(_app.AddAsync("acme"), _app.AddAsync("bolt"));
        var instance = _app.NewInstance();
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);
        using var context = ActorsContext.SetTenant("acme");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => SaveAndReadTenantAsync(instance, "bolt"));
        _app.Catalog["acme"] = _app.Catalog["bolt"];

        Assert.Contains("SetTenant", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("acme", await SaveAndReadTenantAsync(instance, "acme"));
    }

    [Fact]
    public async Task A_tenant_that_was_just_added_to_the_database_of_another_is_not_taken_for_it()
    {
        await _app.AddAsync("acme");
        var instance = _app.NewInstance();
        Assert.Equal("acme", await SaveAndReadTenantAsync(instance, "acme"));

        _app.Catalog["bolt"] = _app.Catalog["acme"];

        Assert.Null(await SaveAndReadTenantAsync(instance, "bolt"));
    }

    [Fact]
    public async Task A_message_keeps_its_tenant_when_its_database_becomes_shared()
    {
        await _app.AddAsync("acme");
        await TenantApp.SaveAsync(_app.NewInstance(), "acme", books => books.Enqueue(new Memo(_text)));
        _app.Catalog["bolt"] = _app.Catalog["acme"];

        await _app.StartInstanceAsync();

        await _app.AdvanceUntilAsync(async () => await silo.CountLinesAsync($"{_text}acme") == 1);
    }

    [Fact]
    public async Task A_tenant_that_hangs_does_not_take_the_tenant_from_the_messages_of_others()
    {
        await Task.WhenAll(_app.AddAsync("acme"), _app.AddAsync("stuck"));
        _app.OnEnter = tenant => tenant == "stuck" ? new TaskCompletionSource().Task : Task.CompletedTask;
        var instance = _app.NewInstance();

        var saving = SaveAndReadTenantAsync(instance, "acme");
        await Eventually.HoldsAsync(() => TenantApp.ShardsOf(instance).All.Count == 1);
        await _app.ExpireUntilAsync(() => TenantApp.ShardsOf(instance).Unreadable.Count > 0 || saving.IsCompleted);

        Assert.Equal("acme", await saving.WaitAsync(Eventually.DefaultTimeout, Cancel));
    }

    [Fact]
    public async Task A_known_tenant_keeps_its_messages_while_the_list_cannot_be_read()
    {
        await _app.AddAsync("acme");
        var instance = _app.NewInstance();
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);
        _app.OnList = () => throw new IOException("The catalog is down.");

        Assert.Equal("acme", await SaveAndReadTenantAsync(instance, "acme"));
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "acme")]
    public async Task The_context_outside_of_any_tenant_gives_only_the_tenant_of_its_database(bool hasDatabaseOfTenant, string? expected)
    {
        await _app.AddAsync("acme");
        _app.Default = hasDatabaseOfTenant ? _app.Catalog["acme"] : await TenantApp.MigrateAsync(await silo.CreateDatabaseAsync());

        Assert.Equal(expected, await SaveAndReadTenantAsync(_app.NewInstance(), tenant: null));
    }

    [Fact]
    public async Task The_message_of_a_visitor_does_not_get_the_tenant_of_its_database()
    {
        await _app.AddAsync("acme");
        _app.Default = _app.Catalog["acme"];
        var instance = _app.NewInstance();

        using (ActorsContext.SetTenant(null)) Assert.Null(await SaveAndReadTenantAsync(instance, tenant: null));
    }

    [Fact]
    public async Task An_id_that_is_no_valid_tenant_is_logged_and_saves_no_message()
    {
        await _app.AddAsync("eu/acme");
        var instance = _app.NewInstance();

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => SaveAndReadTenantAsync(instance, "eu/acme"));

        Assert.Contains("'eu/acme'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("'eu/acme'", Assert.Single(GuestTests.WarningsOf(instance)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outbox_without_a_column_for_the_tenant_refuses_to_save()
    {
        _app.Catalog["acme"] = await silo.CreateDatabaseAsync();
        using var instance = silo.NewInstance(services => services.AddSingleton(_app).AddDbContext<ReleasedBooks>(_app.Catalog["acme"])
            .AddActorsOutbox<ReleasedBooks>(outbox => outbox.UseTenants<TenantApp.Tenants>()));
        await using var scope = instance.Services.CreateAsyncScope();
        var books = scope.ServiceProvider.GetRequiredService<ReleasedBooks>();
        await books.Database.EnsureCreatedAsync(Cancel);

        books.Enqueue(new Memo(_text));
        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => books.SaveChangesAsync(Cancel));

        Assert.Contains("has no column", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<string?> ReadTenantAsync(IHost instance, string? tenant)
    {
        OutboxMessage? latest = null;
        await TenantApp.SaveAsync(
            instance, tenant, books => latest = books.Set<OutboxMessage>().AsNoTracking().OrderBy(row => row.Sequence).Last());
        return MessageMetadata.Read(latest!)!.Context?.Tenant;
    }

    private async Task<string?> SaveAndReadTenantAsync(IHost instance, string? tenant)
    {
        await TenantApp.SaveAsync(instance, tenant, books => books.Enqueue(new Memo(_text)));
        return await ReadTenantAsync(instance, tenant);
    }

    /// <summary>Comes after the interceptors of the outbox.</summary>
    private sealed class Enqueuer : SaveChangesInterceptor
    {
        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            eventData.Context!.Enqueue(new Memo("added"));
            return new(result);
        }
    }
}
