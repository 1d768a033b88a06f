using System.Threading.Channels;
using Actors.Entities;
using Actors.Entities.Reads;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Entities.Reads;

/// <summary>Each load waits until the test answers it, so the test decides every race.</summary>
public sealed class EntityCacheTests
{
    private const long BytesMax = 1024 * 1024;

    private readonly FakeTimeProvider _time = new();
    private readonly Channel<TaskCompletionSource<EntityDescription?>> _loads =
        Channel.CreateUnbounded<TaskCompletionSource<EntityDescription?>>();

    private readonly EntityCache _cache;

    public EntityCacheTests() => _cache = new EntityCache(Load, BytesMax, _time);

    [Fact]
    public async Task A_hundred_readers_share_one_load()
    {
        var readers = Enumerable.Range(0, 100).Select(_ => ReadAsync(maxAge: 5)).ToList();
        await AnswerAsync(1);

        Assert.All(await Task.WhenAll(readers), version => Assert.Equal(1, version));
        Assert.Equal(0, _loads.Reader.Count);
    }

    [Fact]
    public async Task A_copy_is_returned_up_to_its_age()
    {
        await FillAsync(1);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(1, await ReadAsync(maxAge: 5));

        _time.Advance(TimeSpan.FromTicks(1));
        var late = ReadAsync(maxAge: 5);
        await AnswerAsync(2);
        Assert.Equal(2, await late);
    }

    [Fact]
    public async Task The_age_counts_from_when_the_load_was_sent()
    {
        var first = ReadAsync(maxAge: 5);
        _time.Advance(TimeSpan.FromSeconds(6));
        await AnswerAsync(1);
        Assert.Equal(1, await first);

        var second = ReadAsync(maxAge: 5);
        await AnswerAsync(2);
        Assert.Equal(2, await second);
    }

    [Fact]
    public async Task Readers_that_join_a_load_that_is_too_old_wait_for_the_next_one()
    {
        var first = ReadAsync(maxAge: 5);
        _time.Advance(TimeSpan.FromSeconds(6));
        var late = ReadAsync(maxAge: 5);
        Assert.Equal(1, _loads.Reader.Count);

        await AnswerAsync(1);
        await AnswerAsync(2);
        Assert.Equal((1, 2), (await first, await late));
    }

    [Fact]
    public async Task A_writer_does_not_get_the_result_of_a_load_from_before_its_write()
    {
        var other = ReadAsync(maxAge: 5);
        var writer = ReadAsync(maxAge: 5, minVersion: 2);
        await AnswerAsync(1);
        await AnswerAsync(2);

        Assert.Equal((1, 2), (await other, await writer));
    }

    [Fact]
    public async Task A_cached_absence_satisfies_an_age_but_no_version()
    {
        await FillAsync(null);
        Assert.Null(await ReadAsync(maxAge: 5));

        var creator = ReadAsync(maxAge: 5, minVersion: 1);
        await AnswerAsync(1);
        Assert.Equal(1, await creator);
    }

    [Fact]
    public async Task A_failure_is_not_cached_or_answered_with_an_old_copy()
    {
        await FillAsync(1);
        _time.Advance(TimeSpan.FromSeconds(6));
        var readers = new[] { ReadAsync(maxAge: 5), ReadAsync(maxAge: 5) };
        (await NextLoadAsync()).SetException(new ActorsException(new Refusal(ActorsErrorCode.Unavailable, "Away.")));
        foreach (var reader in readers) await Assert.ThrowsAsync<ActorsException>(() => reader);

        Assert.Equal(1, await ReadAsync(maxAge: 60));
        var next = ReadAsync(maxAge: 5);
        await AnswerAsync(2);
        Assert.Equal(2, await next);
    }

    [Fact]
    public async Task A_reader_that_gives_up_does_not_end_the_load_of_the_others()
    {
        using var impatient = new CancellationTokenSource();
        var first = _cache.ReadAsync("stock", "a", new ReadRequirement(null, TimeSpan.FromSeconds(5)), impatient.Token);
        var second = ReadAsync(maxAge: 5);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        await AnswerAsync(1);
        Assert.Equal(1, await second);
    }

    [Fact]
    public async Task A_state_that_does_not_fit_removes_the_older_copy()
    {
        await FillAsync(1);
        var large = ReadAsync(maxAge: 5, minVersion: 2);
        (await NextLoadAsync()).SetResult(Entity(2, new string('x', (int)BytesMax)));

        Assert.Equal(2, await large);
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public async Task The_copies_stay_within_the_memory_limit()
    {
        var state = new string('x', 50_000);
        var cache = new EntityCache((_, _) => Task.FromResult<EntityDescription?>(Entity(1, state)), BytesMax, _time);
        var most = 0;
        for (var id = 0; id < 200; id++)
        {
            await cache.ReadAsync("stock", $"{id}", new ReadRequirement(null, TimeSpan.FromSeconds(5)), Cancel);
            most = Math.Max(most, cache.Count);
        }

        Assert.InRange(most, 1, BytesMax / (2 * state.Length));
    }

    private static EntityDescription Entity(long version, string state = "{}")
        => new() { Type = "stock", Id = "a", Version = version, State = state, Tags = [], UpdatedAt = default, ExpiresAt = null };

    private Task<EntityDescription?> Load(string type, string id)
    {
        var load = new TaskCompletionSource<EntityDescription?>();
        _loads.Writer.TryWrite(load);
        return load.Task;
    }

    private async Task<long?> ReadAsync(double maxAge, long? minVersion = null)
    {
        var reading = _cache.ReadAsync("stock", "a", new ReadRequirement(minVersion, TimeSpan.FromSeconds(maxAge)), Cancel);
        return (await reading.WaitAsync(Eventually.DefaultTimeout, Cancel))?.Version;
    }

    private Task<TaskCompletionSource<EntityDescription?>> NextLoadAsync()
        => _loads.Reader.ReadAsync(Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);

    private async Task AnswerAsync(long? version) => (await NextLoadAsync()).SetResult(version is null ? null : Entity(version.Value));

    private async Task FillAsync(long? version)
    {
        var reading = ReadAsync(maxAge: 5);
        await AnswerAsync(version);
        await reading;
    }
}
