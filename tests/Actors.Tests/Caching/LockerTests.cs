using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ZiggyCreatures.Caching.Fusion;

namespace Actors.Tests.Caching;

/// <summary>Two caches, each with its own memory, stand for two processes.</summary>
[Collection(LongestFirst.Mark + nameof(LockerTests))]
public sealed class LockerTests : IAsyncLifetime
{
    private readonly SharedCache _shared = new();
    private readonly TaskCompletionSource<string> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<ServiceProvider> _processes = [];
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
        await _host.DisposeAsync();
    }

    [Fact]
    [SecondTier]
    public async Task Any_text_is_a_key_and_no_two_keys_share_a_lock()
    {
        string[] keys = ["", " ", "a/b", "a%2fb", "A/b", "line\nbreak\0", "\ud800", "\ud801", new('ä', 5000), new('ä', 5001)];
        var (first, second) = (NewCache(), NewCache());
        var computing = keys.Select(key => first.GetOrSetAsync(key, _ => _result.Task).AsTask()).ToList();
        await HeldAsync(keys.Length);
        var waiting = keys.Select(key => second.GetOrSetAsync(key, _ => Task.FromResult("second")).AsTask()).ToList();
        _result.SetResult("first");

        Assert.All(await Task.WhenAll([.. computing, .. waiting]), value => Assert.Equal("first", value));
        await HeldAsync(0);
    }

    [Fact]
    public async Task A_blocking_caller_waits_too()
    {
        var computing = await ComputeAsync(NewCache());
        var waiting = Task.Run(() => NewCache().GetOrSet("key", _ => "second"));
        var name = (await HeldAsync(1))[0].Name;
        await Eventually.ReadAsync(() => _host.Client.Locks.DescribeAsync(name), held => held.Waiting == 1);
        _result.SetResult("first");

        Assert.Equal(["first", "first"], await Task.WhenAll(computing, waiting));
        await HeldAsync(0);
    }

    [Fact]
    public async Task A_caller_computes_itself_after_its_lock_timeout()
    {
        await ComputeAsync(NewCache());
        var impatient = new FusionCacheEntryOptions().SetDistributedLockTimeout(TimeSpan.FromMilliseconds(50));
        Assert.Equal("second", await NewCache().GetOrSetAsync("key", _ => Task.FromResult("second"), impatient, token: Cancel));
    }

    [Fact]
    public async Task A_factory_that_throws_releases_the_lock()
    {
        var computing = await ComputeAsync(NewCache());
        _result.SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(() => computing);
        await HeldAsync(0);
    }

    [Fact]
    public async Task A_caller_that_cancels_releases_the_lock()
    {
        using var cancel = new CancellationTokenSource();
        var computing = NewCache().GetOrSetAsync("key", _result.Task.WaitAsync, token: cancel.Token).AsTask();
        await HeldAsync(1);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => computing);
        await HeldAsync(0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_lock_is_released_although_the_write_to_the_distributed_cache_is_skipped_or_fails(bool isSkipped)
    {
        _shared.BeforeWrite = () => throw new IOException();
        var cache = NewCache();
        cache.DefaultEntryOptions.SkipDistributedCacheWrite = isSkipped;
        await ComputeAsync(cache);
        _result.SetResult("first");
        await HeldAsync(0);
    }

    [Fact]
    public async Task A_caller_that_cancels_before_the_write_releases_the_lock()
    {
        using var cancel = new CancellationTokenSource();
        _shared.BeforeWrite = cancel.Cancel;
        var cache = NewCache();
        cache.DefaultEntryOptions.ReThrowDistributedCacheExceptions = true;
        var computing = cache.GetOrSetAsync("key", _ => Task.FromResult("first"), token: cancel.Token).AsTask();
        await Assert.ThrowsAnyAsync<Exception>(() => computing);
        Assert.True(cancel.IsCancellationRequested);
        await HeldAsync(0);
    }

    [Fact]
    [SecondTier]
    public async Task A_factory_that_hangs_blocks_the_others_only_for_the_longest_hold()
    {
        await ComputeAsync(NewCache(maxHold: TimeSpan.FromSeconds(3)));
        var second = NewCache().GetOrSetAsync("key", _ => Task.FromResult("second"), token: Cancel).AsTask();
        Assert.Equal("second", await second.WaitAsync(Eventually.DefaultTimeout, Cancel));
        Assert.Contains("Raise maxHold", Assert.Single(Warnings(_processes[0])), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cache_without_a_distributed_cache_gets_one_warning()
    {
        var cache = NewCache().RemoveDistributedCache();
        foreach (var key in new[] { "a", "b" }) await cache.GetOrSetAsync(key, _ => Task.FromResult(key), token: Cancel);
        Assert.Contains("no distributed cache", Assert.Single(Warnings(_processes[0])), StringComparison.Ordinal);
    }

    [Fact]
    public void A_longest_hold_of_zero_is_refused()
        => Assert.Throws<ArgumentOutOfRangeException>(
            () => new ServiceCollection().AddFusionCache().WithActorsDistributedLocker(TimeSpan.Zero));

    private static IEnumerable<string> Warnings(ServiceProvider process)
        => from record in process.GetFakeLogCollector().GetSnapshot()
           where record.Level == LogLevel.Warning && record.Category!.StartsWith("Actors.Caching", StringComparison.Ordinal)
           select record.Message;

    private async Task<Task<string>> ComputeAsync(IFusionCache cache)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var computing = cache.GetOrSetAsync("key", _ =>
        {
            started.SetResult();
            return _result.Task;
        });
        await started.Task.WaitAsync(Eventually.DefaultTimeout);
        return computing.AsTask();
    }

    private Task<List<LockDescription>> HeldAsync(int count) => Eventually.ReadAsync(
        async () => (await _host.Client.Locks.ListAsync(new ListLocks())).Items.Where(listed => listed.Holders.Length > 0).ToList(),
        held => held.Count == count);

    private IFusionCache NewCache(TimeSpan? maxHold = null)
    {
        var services = new ServiceCollection().AddSingleton(_host.Client).AddFakeLogging();
        services.AddFusionCache()
            .WithDefaultEntryOptions(options => options.ReThrowDistributedLockerExceptions = true)
            .WithSystemTextJsonSerializer()
            .WithDistributedCache(_shared)
            .WithActorsDistributedLocker(maxHold ?? TimeSpan.FromHours(1));
        _processes.Add(services.BuildServiceProvider());
        return _processes[^1].GetRequiredService<IFusionCache>();
    }

    private sealed class SharedCache() : MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions())), IDistributedCache
    {
        internal Action? BeforeWrite { get; set; }

        Task IDistributedCache.SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token)
        {
            BeforeWrite?.Invoke();
            token.ThrowIfCancellationRequested();
            return SetAsync(key, value, options, token);
        }
    }
}
