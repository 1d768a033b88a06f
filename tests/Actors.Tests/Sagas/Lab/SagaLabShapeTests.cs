using Actors.Sagas;
using Actors.Testing;
using Bank;

namespace Actors.Tests.Sagas;

/// <summary>All faults of the lab in a saga with parallel groups, a condition, a wait and a pivot. Accounts would show every repeated effect.</summary>
[Collection(LongestFirst.AlsoBesideLast)]
public sealed class SagaLabShapeTests
{
    private const int Balance = 100;
    private static readonly string[] Accounts = ["ada", "bob", "cy", "cook", "waiter", "porter"];

    [Theory]
    [SecondTier]
    [InlineData(30, true, null, null)]
    [InlineData(10, false, null, null)]
    [InlineData(30, false, null, "deadline")]
    [InlineData(30, true, "bob", "insufficient-funds")]
    [InlineData(30, true, "cook", "no-account")]
    [SagaScenario(2, 4, 5, 6, 7, 8, 15, 16, 17, 50)]
    public async Task A_shared_bill_is_paid_once_or_not_at_all(int share, bool approved, string? missing, string? error)
    {
        await using var lab = await SagaLab.StartAsync(actors => actors.AddEntity<Bank.Account>().AddSaga<ShareBill>());
        var runs = await lab.VerifyAsync(async run =>
        {
            var accounts = Accounts.Where(id => id != missing).Select(id => run.Client.Entities.Get<Bank.Account>(id)).ToList();
            foreach (var account in accounts)
            {
                await account.ExecuteAsync(new Open("Somebody"));
                await account.ExecuteAsync(new Deposit(Balance));
            }

            var saga = await run.ExecuteAsync<ShareBill>(new Bill(share), approved ? [("approval", new Approval("Ada"))] : []);

            var paid = saga.Status == SagaStatus.Completed ? share : 0;
            foreach (var (index, account) in accounts.Index())
            {
                Assert.Equal(index < 3 ? Balance - paid : Balance + paid, (await account.DescribeAsync())?.State.Balance);
            }
        });

        Assert.Equal((error is null ? SagaStatus.Completed : SagaStatus.Compensated, error), (runs[0].Saga.Status, runs[0].Saga.Error?.Code));
        Assert.Contains(runs, run => run.Fault == "the silo is killed after the entity's write for the call of 'bob'");
        TestContext.Current.TestOutputHelper?.WriteLine($"{runs.Count} runs");
    }

    internal sealed record Bill(int Share);

    internal sealed record Approval(string By);

    [Saga("share-bill")]
    internal sealed class ShareBill : SagaDefinition<Bill>
    {
        protected override void Build(SagaBuilder<Bill> saga) => saga
            .Deadline(TimeSpan.FromDays(1))
            .Query("time", step => step.Do<TimeProvider, DateTimeOffset>((time, _, _) => Task.FromResult(time.GetUtcNow())))
            .Parallel("collect", group => group.Compensatable("ada", Take("ada")).Compensatable("bob", Take("bob")).Compensatable("cy", Take("cy")))
            .When("expensive", x => x.Input.Share > 20, then => then.WaitFor<Approval>("approval", TimeSpan.FromDays(2)))
            .Pivot("cook", Give("cook"))
            .Parallel("tips", group => group.Retriable("waiter", Give("waiter")).Retriable("porter", Give("porter")));

        private static Action<SagaStepBuilder<Bill>> Take(string account) => step => step
            .Do<Bank.Account>(_ => account, x => new Withdraw(x.Input.Share))
            .Undo<Bank.Account>(_ => account, x => new Deposit(x.Input.Share));

        private static Action<SagaStepBuilder<Bill>> Give(string account) => step => step.Do<Bank.Account>(_ => account, x => new Deposit(x.Input.Share));
    }
}
