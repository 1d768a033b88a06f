using Actors.Hosting;
using Actors.Memory;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Configuration;

namespace Actors.Tests.Memory;

public sealed class MemoryGuardTests : IActivationCache, IDisposable
{
    private readonly FakeHeap _heap = new();
    private readonly MemoryGuard _guard;
    private Action<double> _shed = _ => { };

    public MemoryGuardTests() => _guard = new MemoryGuard(_heap, NullLogger<MemoryGuard>.Instance, this);

    MemoryLimits IActivationCache.Limits => MemoryLimits.Default;

    public void Dispose() => _guard.Dispose();

    Task<bool> IActivationCache.ShedAsync(double keep, CancellationToken cancellationToken)
    {
        _shed(keep);
        return Task.FromResult(true);
    }

    [Fact]
    public async Task A_heap_full_of_recent_garbage_refuses_nothing_and_needs_no_full_collection()
    {
        _heap.Garbage = 80;

        await Eventually.HoldsAsync(() => _guard.WaitForRoomAsync().AsTask());

        Assert.Equal((false, 0), (_guard.IsExhausted, _heap.FullCollections));
    }

    [Fact]
    public async Task Activations_are_shed_down_to_the_target_while_new_work_waits()
    {
        _heap.Live = 85;
        _shed = keep => _heap.Live = (int)Math.Round(_heap.Live * keep);

        await Eventually.HoldsAsync(() => _guard.WaitForRoomAsync().AsTask());

        Assert.Equal((false, 35), (_guard.IsExhausted, _heap.Live));
    }

    [Fact]
    public async Task Shedding_goes_on_if_the_first_activations_were_small()
    {
        _heap.Live = 85;
        var rounds = 0;
        _shed = _ => _heap.Live = ++rounds == 1 ? 84 : 30;

        await Eventually.HoldsAsync(() => _guard.WaitForRoomAsync().AsTask());

        Assert.Equal((2, 3), (rounds, await Eventually.ReadAsync(() => Task.FromResult(_heap.FullCollections), count => count >= 3)));
    }

    [Fact]
    public async Task A_heap_that_stays_full_refuses_work_and_recovers_without_any_request()
    {
        _heap.Live = 85;
        _shed = _ => throw new TimeoutException();
        Assert.False(await _guard.WaitForRoomAsync());
        await Eventually.HoldsAsync(() => _guard.IsExhausted);

        _heap.Live = 30;

        await Eventually.HoldsAsync(() => !_guard.IsExhausted);
        Assert.True(_guard.CheckRoom());
    }

    [Fact]
    public async Task A_host_that_always_needs_most_of_its_heap_is_served()
    {
        _heap.Live = 70;
        await Eventually.StepAsync(() => _heap.FullCollections > 0, () => Task.FromResult(_guard.CheckRoom()));

        Assert.True(_guard.CheckRoom());
    }

    [Theory]
    [InlineData(null, null, true, 0.6)]
    [InlineData(null, 90, true, 0.9)]
    [InlineData(false, null, false, 0.8)]
    [InlineData(true, null, false, 0.8)]
    [InlineData(true, 85, false, 0.85)]
    public void The_collection_settings_of_a_host_win(bool? enabled, int? limit, bool sheds, double effectiveLimit)
    {
        var services = new ServiceCollection().AddSingleton<SheddingSettings>().Configure<GrainCollectionOptions>(options =>
        {
            options.EnableActivationSheddingOnMemoryPressure = enabled ?? options.EnableActivationSheddingOnMemoryPressure;
            options.MemoryUsageLimitPercentage = limit ?? options.MemoryUsageLimitPercentage;
        });
        using var provider = services.BuildServiceProvider();

        var settings = provider.GetRequiredService<SheddingSettings>();

        Assert.Equal((sheds, effectiveLimit), (settings.Sheds, settings.Limits.Limit));
    }
}
