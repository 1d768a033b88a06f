using Actors.Hosting;
using Actors.Tests.Support;

namespace Actors.Tests.Hosting;

public sealed class BackgroundBudgetTests
{
    [Fact]
    public async Task Work_that_never_ends_does_not_hold_back_other_work()
    {
        using var budget = new BackgroundBudget();
        var waiting = Enumerable.Range(0, 20 * Environment.ProcessorCount).Select(_ => budget.EnterAsync(Cancel)).ToList();

        var turns = await Task.WhenAll(waiting).WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Distinct(turns);
    }
}
