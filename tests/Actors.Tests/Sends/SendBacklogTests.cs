using Actors.Entities;
using Actors.Tests.Support;

namespace Actors.Tests.Sends;

[SecondTier]
public sealed class SendBacklogTests(SendTests.Node node) : IClassFixture<SendTests.Node>
{
    [Theory]
    [InlineData(SendList.CountMax, 1)]
    [InlineData(2, 400_000)]
    public async Task A_command_that_meets_a_healthy_backlog_succeeds_under_the_same_id(int count, int length)
    {
        var (sender, to) = (node.Host.Client.Entities.Get<Post>($"busy-{count}"), $"slow-{count}");
        var letter = new Letter(new string('x', length), "ignore");
        var next = new Dispatch(to, [.. Enumerable.Repeat(letter, Math.Min(count, 20))]);
        await sender.ExecuteAsync(new Dispatch(to, [.. Enumerable.Repeat(letter, count)]), null, Cancel);

        await Eventually.HoldsAsync(TryAsync);

        // The rest of the backlog would only keep the machine busy.
        await sender.PurgeAsync(null, Cancel);

        async Task<bool> TryAsync()
        {
            try
            {
                await sender.ExecuteAsync(next, new() { RequestId = "r" }, Cancel);
                return true;
            }
            catch (ActorsException exception) when (exception is { Code: ActorsErrorCode.Overloaded, IsTransient: true })
            {
                return false;
            }
        }
    }
}
