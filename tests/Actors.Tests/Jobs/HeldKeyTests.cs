using Actors.Jobs;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Jobs.KeyHost;

namespace Actors.Tests.Jobs;

/// <summary>Jobs with a key, whose lock something else holds.</summary>
public sealed class HeldKeyTests(KeyHost node) : IClassFixture<KeyHost>
{
    private readonly string _key = NewId();

    [Fact]
    public async Task A_job_that_waits_in_the_line_of_its_lock_is_replaced()
    {
        var options = new JobOptions { Key = _key, Replace = true };
        await using (await node.Host.Client.Locks.AcquireAsync(_key, cancellationToken: Cancel))
        {
            await node.Jobs.EnqueueAsync(new HeldSync("first", _key), options, Cancel);
            await node.Host.PullJobsAsync();
            await node.Host.SettleAsync(cancellationToken: Cancel);

            Assert.False((await node.Jobs.EnqueueAsync(new HeldSync("second", _key), options, Cancel)).IsCreated);
        }

        await node.Runs.UntilAsync(_key, 1);
        await node.Host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(["second"], node.Runs.TextsOf(_key));
    }
}
