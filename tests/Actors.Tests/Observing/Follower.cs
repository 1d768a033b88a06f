using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Actors.Tests.Support;

namespace Actors.Tests.Observing;

/// <summary>Reads a sequence item by item, each within a deadline.</summary>
internal sealed class Follower<T> : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly IAsyncEnumerator<T> _items;
    private Task<bool> _moving = Task.FromResult(true);

    internal Follower(IAsyncEnumerable<T> items) => _items = items.GetAsyncEnumerator(_stop.Token);

    /// <summary>Returns whether there is another item.</summary>
    internal Task<bool> MoveAsync()
    {
        _moving = _items.MoveNextAsync().AsTask();
        return _moving.WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);
    }

    internal async Task<T> NextAsync()
    {
        Assert.True(await MoveAsync(), "The sequence has ended.");
        return _items.Current;
    }

    internal async Task<ActorsErrorCode> FailureAsync() => (await Assert.ThrowsAnyAsync<ActorsException>(MoveAsync)).Code;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await ((Task)_moving).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _items.DisposeAsync();
        _stop.Dispose();
    }
}

internal static class Followers
{
    internal static Follower<T> Follow<T>(this IAsyncEnumerable<T> items) => new(items);

    /// <summary>Returns when the headers of a stream have arrived.</summary>
    internal static Task<HttpResponseMessage> OpenAsync(this HttpClient http, string path, string? last = null, string? token = null)
        => http.RequestStreamAsync(HttpMethod.Get, path, ("Last-Event-ID", last), TestHttp.Bearer(token));

    internal static async Task<Follower<SseItem<string>>> FollowAsync(
        this HttpClient http, string path, string? last = null, string? token = null)
    {
        var response = await http.OpenAsync(path, last, token);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        return ReadAsync(response, CancellationToken.None).Follow();
    }

    private static async IAsyncEnumerable<SseItem<string>> ReadAsync(
        HttpResponseMessage response, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var owned = response;
        var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        await foreach (var item in SseParser.Create(stream).EnumerateAsync(cancellationToken)) yield return item;
    }
}
