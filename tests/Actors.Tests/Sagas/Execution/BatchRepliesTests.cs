using Actors.Sagas;

namespace Actors.Tests.Sagas;

public sealed class BatchRepliesTests
{
    private const int Room = 500_000;

    [Fact]
    public void The_largest_and_last_replies_are_dropped_in_whatever_order_they_arrive()
    {
        int[] sizes = [Room + 1, 400_000, 400_000, 400_000, 400_000, 10];
        foreach (var items in new[] { sizes.Index(), sizes.Index().Reverse() })
        {
            var batch = new BatchReplies(Room);
            foreach (var (item, size) in items) batch.Add(Attempt(item, undo: false), Reply(new string('1', size)));

            var replies = sizes.Select((_, item) => batch.ReplyOf(Attempt(item, undo: false))).ToList();
            Assert.Equal([true, false, false, true, true, false], replies.Select(reply => reply.IsTooLarge));
            Assert.Equal([4, 400_000, 400_000, 4, 4, 10], replies.Select(reply => reply.Result.Length));
        }
    }

    [Theory]
    [InlineData("null", false)]
    [InlineData("12345", true)]
    public void No_result_and_an_undo_need_no_room(string body, bool undo)
    {
        var batch = new BatchReplies(room: 0);
        batch.Add(Attempt(0, undo), Reply(body));

        Assert.Equal(Reply("null"), batch.ReplyOf(Attempt(0, undo)));
    }

    private static SagaAttempt Attempt(int item, bool undo) => new(0, undo, 1, InDoubt: false) { Item = item };

    private static CallOutcome.Done Reply(string body) => new(body);
}
