using Actors.Cluster;

namespace Actors.Tests.Hosting;

public sealed class StarvationRuleTests
{
    private readonly StarvationRule _rule = new();
    private PoolSample _pool = new(Completed: 7, Pending: 0, Threads: 2, Minimum: 2);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1000, 1)]
    public void A_pool_that_is_idle_or_makes_progress_is_left_alone(int pending, int progress)
    {
        Run(samples: 10, pending, progress);

        Assert.Equal(2, _pool.Minimum);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 18)]
    [InlineData(5, 144)]
    [InlineData(6, StarvationRule.ThreadsMax)]
    [InlineData(16, StarvationRule.ThreadsMax + 10)]
    public void A_blocked_pool_doubles_up_to_a_limit_and_then_grows_by_one(int samples, int minimum)
    {
        Run(samples, pending: 1000, progress: 0);

        Assert.Equal(minimum, _pool.Minimum);
    }

    [Fact]
    public void The_minimum_returns_after_a_calm_time()
    {
        Run(samples: 3, pending: 1000, progress: 0);

        Run(StarvationRule.CalmSamples - 1, pending: 0, progress: 1);
        Assert.Equal(36, _pool.Minimum);
        Run(samples: 1, pending: 0, progress: 1);
        Assert.Equal(2, _pool.Minimum);
    }

    [Fact]
    public void A_minimum_that_the_application_sets_meanwhile_stays()
    {
        Run(samples: 3, pending: 1000, progress: 0);
        _pool = _pool with { Minimum = 50 };

        Run(2 * StarvationRule.CalmSamples, pending: 0, progress: 1);

        Assert.Equal(50, _pool.Minimum);
    }

    [Fact]
    public void A_parallel_loop_gets_few_more_threads_and_one_is_kept_until_a_thread_is_idle()
    {
        Run(samples: 1, pending: 1, progress: 4, left: null);
        Assert.Equal((true, 3), (_rule.Keeps, _pool.Minimum));

        Run(2 * StarvationRule.SamplesForThread, pending: 1, progress: 400, left: 1);
        Assert.Equal((true, 5), (_rule.Keeps, _pool.Minimum));

        _pool = _pool with { Threads = 1 };
        Run(samples: 1, pending: 0, progress: 400);
        Assert.False(_rule.Keeps);
    }

    [Fact]
    public void Work_in_the_queue_of_a_loops_thread_gets_a_thread_that_steals_it()
    {
        Run(samples: 1, pending: 1, progress: 4, left: null);
        Run(samples: 2, pending: 2, progress: 400, left: 2);

        Assert.Equal(5, _pool.Minimum);
    }

    [Fact]
    public void A_pool_with_a_long_queue_of_short_work_is_left_alone()
    {
        Run(samples: 10, pending: 50_000, progress: 5_000, left: null);

        Assert.Equal((false, 2), (_rule.Keeps, _pool.Minimum));
    }

    private void Run(int samples, int pending, int progress, long? left = 0)
    {
        for (var sample = 0; sample < samples; sample++)
        {
            _pool = _pool with { Completed = _pool.Completed + progress, Pending = pending, Left = left };
            if (_rule.Next(_pool) is { } minimum) _pool = _pool with { Minimum = minimum, Threads = minimum };
        }
    }
}
