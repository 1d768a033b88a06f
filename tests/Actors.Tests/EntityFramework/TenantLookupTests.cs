using Actors.EntityFrameworkCore;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>Applications whose calls to list and enter tenants hang.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class TenantLookupTests(SqliteBooks silo) : IAsyncDisposable
{
    private readonly TenantApp _app = new(silo) { IgnoresTokens = true };
    private readonly string _journal = $"lookups-{Guid.NewGuid():N}";
    private readonly TaskCompletionSource _recovery = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _hangs = true;
    private int _calls;

    public ValueTask DisposeAsync()
    {
        _recovery.TrySetResult();
        return _app.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_tenant_whose_first_lookup_never_ends_is_reported_and_tried_again(bool blocksThread)
    {
        await _app.AddAsync("stuck");
        await SendAsync(_app.NewInstance(), "stuck", "a");
        _app.OnEnter = _ => Hang(blocksThread);
        var instance = await _app.StartInstanceAsync();
        await Eventually.HoldsAsync(() => _calls > 0);

        await _app.ExpireUntilAsync(() => TenantApp.StatusOf(instance).Unreachable == 1);

        Assert.Contains("the tenant 'stuck'", (await TenantApp.CheckHealthAsync(instance)).Description, StringComparison.Ordinal);
        Assert.Contains(GuestTests.WarningsOf(instance), line => line.Contains("the tenant 'stuck'"));
        AnswerNewCalls();
        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
        await _app.AdvanceUntilAsync(async () => await TenantApp.HealthOfAsync(instance) == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_known_tenant_whose_query_never_begins_is_reported_and_tried_again()
    {
        await _app.AddAsync("stuck");
        var instance = await _app.StartInstanceAsync();
        await TenantOutboxTests.WaitForCountsAsync(instance, shards: 1);
        _app.OnEnter = _ => Hang(blocksThread: false);
        await _app.AdvanceUntilAsync(() => Task.FromResult(_calls > 0));

        await _app.ExpireUntilAsync(() => TenantApp.StatusOf(instance).Unreachable == 1);

        AnswerNewCalls();
        await _app.AdvanceUntilAsync(async () => await TenantApp.HealthOfAsync(instance) == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_listing_that_never_ends_is_reported_and_tried_again()
    {
        await _app.AddAsync("waiting");
        await SendAsync(_app.NewInstance(), "waiting", "a");
        _app.OnList = () => Hang(blocksThread: false);
        var instance = await _app.StartInstanceAsync();

        await _app.ExpireUntilAsync(() => TenantApp.ShardsOf(instance).Unreadable is ["the list of tenants"]);

        AnswerNewCalls();
        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
    }

    [Fact]
    public async Task A_tenant_that_hangs_does_not_keep_a_moved_one_from_saving()
    {
        await Task.WhenAll(_app.AddAsync("stuck"), _app.AddAsync("moving"));
        var instance = await StartWithStuckTenantAsync();
        await _app.AddAsync("moving");

        await SendAsync(instance, "moving", "a").WaitAsync(Eventually.DefaultTimeout, Cancel);

        await _app.WaitForEntriesAsync(_journal, "a");
    }

    [Fact]
    public async Task A_tenant_that_hangs_does_not_make_the_save_of_an_unlisted_one_hang()
    {
        await Task.WhenAll(_app.AddAsync("stuck"), _app.AddAsync("hidden"));
        _app.IsListed = tenant => tenant != "hidden";
        _app.OnEnter = _ => _recovery.Task;
        var instance = await _app.StartInstanceAsync();

        var saving = SendAsync(instance, "hidden", "a");
        await _app.ExpireUntilAsync(() => saving.IsCompleted);

        await Assert.ThrowsAsync<DbUpdateException>(() => saving);
    }

    [Fact]
    public async Task Further_saves_of_an_unlisted_tenant_enter_no_other()
    {
        await Task.WhenAll(_app.AddAsync("listed"), _app.AddAsync("hidden"));
        _app.IsListed = tenant => tenant != "hidden";
        var instance = _app.NewInstance();
        await Assert.ThrowsAsync<DbUpdateException>(() => SendAsync(instance, "hidden", "a"));
        _app.OnEnter = _ => Task.FromResult(Interlocked.Increment(ref _calls));

        for (var save = 0; save < 5; save++) await Assert.ThrowsAsync<DbUpdateException>(() => SendAsync(instance, "hidden", "a"));

        Assert.Equal(0, _calls);
    }

    [Fact]
    public async Task Calls_that_never_end_are_bounded_and_touch_no_database_when_they_do()
    {
        await _app.AddAsync("stuck");
        var scopes = _app.NewInstance().Services.GetRequiredService<IServiceScopeFactory>();
        var calls = new TenantCalls(new DbContextSource(scopes, typeof(Books), _ => null, typeof(TenantApp.Tenants)), _app.Deadlines);
        var uses = 0;
        _app.OnEnter = _ =>
        {
            Interlocked.Increment(ref _calls);
            return _recovery.Task;
        };

        for (var attempt = 0; attempt < 40; attempt++)
        {
            var calling = UseAsync();
            _app.Deadlines.Advance(TimeSpan.FromHours(1));
            await Assert.ThrowsAsync<TimeoutException>(() => calling);
            _app.Deadlines.Advance(TimeSpan.FromHours(1));
        }

        await Eventually.HoldsAsync(() => _calls >= 16);
        Assert.Equal(16, _calls);
        _recovery.SetResult();
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(UseAsync) is null);
        Assert.Equal(1, uses);

        Task UseAsync() => calls.UseAsync("stuck", (_, _) => Task.FromResult(Interlocked.Increment(ref uses)), Cancel);
    }

    [Fact]
    public async Task Only_the_first_lookup_of_a_tenant_that_hangs_delays_messages_without_a_tenant()
    {
        await Task.WhenAll(_app.AddAsync("stuck"), _app.AddAsync("sound"));
        var instance = await StartWithStuckTenantAsync();

        await TenantApp.SaveAsync(instance, "sound", books => books.SendCommand(_journal, new Append("a")))
            .WaitAsync(Eventually.DefaultTimeout, Cancel);

        await _app.WaitForEntriesAsync(_journal, "a");
    }

    [Fact]
    public async Task Moving_the_clock_of_the_host_ends_no_lookup()
    {
        await _app.AddAsync("acme");
        using var instance = silo.NewInstance(services => services.AddSingleton(_app).AddDbContext<Books>(_app.Catalog["acme"])
            .AddSingleton<TimeProvider>(_app.Clock).AddKeyedSingleton<TimeProvider>(KeyedService.AnyKey, _app.Clock)
            .AddActorsOutbox<Books>(outbox => outbox.UseTenants<TenantApp.Tenants>()));
        _app.OnEnter = _ => Hang(blocksThread: false);
        var refreshing = TenantApp.ShardsOf(instance).RefreshAsync(Cancel);
        await Eventually.HoldsAsync(() => _calls > 0);

        _app.Clock.Advance(TimeSpan.FromHours(1));
        _recovery.SetResult();

        await refreshing.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Empty(TenantApp.ShardsOf(instance).Unreadable);
    }

    private async Task<IHost> StartWithStuckTenantAsync()
    {
        var instance = _app.NewInstance();
        _app.IsListed = tenant => tenant != "stuck";
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);
        _app.IsListed = _ => true;
        _app.OnEnter = tenant => tenant == "stuck" ? _recovery.Task : Task.CompletedTask;
        var refreshing = TenantApp.ShardsOf(instance).RefreshAsync(Cancel);
        await _app.ExpireUntilAsync(() => refreshing.IsCompleted);
        await refreshing;
        _app.Deadlines.Advance(TimeSpan.FromMinutes(1));
        await instance.StartAsync(Cancel);
        return instance;
    }

    /// <summary>The calls that hang go on doing so.</summary>
    private void AnswerNewCalls()
    {
        _hangs = false;
        _app.Deadlines.Advance(TimeSpan.FromMinutes(10));
    }

    private Task Hang(bool blocksThread)
    {
        if (!_hangs) return Task.CompletedTask;

        Interlocked.Increment(ref _calls);
        if (blocksThread) _recovery.Task.Wait(Eventually.DefaultTimeout * 2, Cancel);
        return _recovery.Task;
    }

    private async Task SendAsync(IHost instance, string tenant, string text)
    {
        using var context = ActorsContext.SetTenant(tenant);
        await TenantApp.SaveAsync(instance, tenant, books => books.SendCommand(_journal, new Append(text)));
    }
}
