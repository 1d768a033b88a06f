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
    [InlineData(100, StarvationRule.ThreadsMax)]
    public void A_blocked_pool_grows_in_steps_up_to_a_limit(int samples, int minimum)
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

    private void Run(int samples, int pending, int progress)
    {
        for (var sample = 0; sample < samples; sample++)
        {
            _pool = _pool with { Completed = _pool.Completed + progress, Pending = pending };
            if (_rule.Next(_pool) is { } minimum) _pool = _pool with { Minimum = minimum, Threads = minimum };
        }
    }
}
