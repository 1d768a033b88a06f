namespace Actors.Manual.Tests.Jobs;

/// <summary>The example of "Leave the context": a singleton that starts its loop on first use.</summary>
[SecondTier]
public sealed class SharedLoopExample
{
    private Task<ActorsContext>? _loop;

    [Fact]
    public async Task The_loop_does_not_keep_the_first_tenant()
    {
        using var tenant = ActorsContext.Set("tenant", "acme");
        var stopping = TestContext.Current.CancellationToken;

        using (ActorsContext.Leave()) _loop = Task.Run(() => RefreshAsync(stopping), stopping);

        Assert.Empty(await _loop);
    }

    private static async Task<ActorsContext> RefreshAsync(CancellationToken stopping)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1), stopping);
        return ActorsContext.Current;
    }
}
