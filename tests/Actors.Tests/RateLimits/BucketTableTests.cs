using Actors.RateLimits;

namespace Actors.Tests.RateLimits;

public sealed class BucketTableTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Decisions_are_those_of_a_bucket_that_counts_its_tokens_and_is_never_forgotten(int seed)
    {
        var random = new Random(seed);
        for (var run = 0; run < 200; run++)
        {
            var (limit, interval) = (random.Next(1, 20), random.Next(1, 50));
            var table = new BucketTable(new BucketBudget(1));
            long now = 0;
            long level = limit * interval;
            for (var step = 0; step < 200; step++)
            {
                var pause = random.Next(10) == 0 ? random.Next(2 * limit * interval) : random.Next(interval + 1);
                now += pause;
                level = Math.Min(level + pause, limit * interval);
                if (random.Next(3) == 0) table.Sweep(now);

                var permits = random.Next(limit + 1);
                var missing = Math.Max(0, (Math.Max(1, permits) * interval) - level);
                if (missing == 0) level -= permits * interval;
                var outcome = missing == 0 ? PermitOutcome.Allowed : PermitOutcome.Refused;
                var expected = new PermitReply(outcome, (int)level / interval, missing);
                Assert.Equal(expected, table.Take(new PermitRequest(7, interval, limit, permits), now));
            }
        }
    }

    [Fact]
    public void At_the_bound_only_new_keys_go_undecided_until_buckets_are_full_again()
    {
        var budget = new BucketBudget(2);
        var (first, second) = (new BucketTable(budget), new BucketTable(budget));
        Assert.Equal(PermitOutcome.Allowed, Take(first, bucket: 1, now: 0));
        Assert.Equal(PermitOutcome.Allowed, Take(second, bucket: 2, now: 0));

        Assert.Equal(PermitOutcome.NoRoom, Take(second, bucket: 3, now: 5));
        Assert.Equal(PermitOutcome.Refused, Take(first, bucket: 1, now: 5));

        first.Sweep(now: 10);
        Assert.Equal(PermitOutcome.Allowed, Take(second, bucket: 3, now: 10));

        static PermitOutcome Take(BucketTable table, ulong bucket, long now)
            => table.Take(new PermitRequest(bucket, 10, 1, 1), now).Outcome;
    }

    [Fact]
    public void A_flood_of_keys_in_some_limits_leaves_room_for_another_until_their_buckets_are_full_again()
    {
        var table = new BucketTable(new BucketBudget(900));

        Assert.Equal([800, 89, 10], [Flood("search", now: 0), Flood("export", now: 0), Flood("login", now: 0)]);

        var later = TimeSpan.FromSeconds(1).Ticks * TimeSpan.NanosecondsPerTick;
        table.Sweep(later);
        Assert.Equal(800, Flood("search", later));

        int Flood(string name, long now)
        {
            var limit = new RateLimit(name, 1, TimeSpan.FromSeconds(1));
            var replies = Enumerable.Range(0, 1000).Select(key => table.Take(limit.RequestOf($"{key}", 1).Request, now));
            return replies.Count(reply => reply.Outcome == PermitOutcome.Allowed);
        }
    }

    [Fact]
    public void The_hash_of_a_key_is_the_same_in_every_build()
    {
        var (shard, request) = new RateLimit("search", 100, TimeSpan.FromMinutes(1)).RequestOf("alice", 1);

        // From: printf search/100/60000/alice | sha256sum
        Assert.Equal((3, 0xec6c29775538635eUL), (shard, request.Bucket));
    }
}
