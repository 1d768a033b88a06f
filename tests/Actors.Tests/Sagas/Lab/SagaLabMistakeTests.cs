using Actors.Participant;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Outbound;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>The lab finds mistakes in definitions and services that work as long as nothing fails.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class SagaLabMistakeTests
{
    private static readonly Target Apple = new("apple");

    private readonly List<string> _tickets = [];

    [Theory]
    [InlineData(SagaFaults.Kills, "the silo is killed after the call of 'issue'")]
    [InlineData(SagaFaults.RepeatedCalls, "the call of 'issue' arrives twice")]
    [InlineData(SagaFaults.LostReplies, "the reply to the call of 'issue' comes after the timeout")]
    [InlineData(SagaFaults.LateCalls, "the call of 'issue' arrives after the saga has ended")]
    public async Task The_check_of_the_test_finds_a_method_that_is_not_idempotent(SagaFaults faults, string fault)
    {
        await using var lab = await StartAsync<IssuesSilently>();
        await FailsAsync(lab.VerifyAsync(TestAsync, faults), fault, "2 tickets");

        async Task TestAsync(SagaLabRun run)
        {
            _tickets.Clear();
            await run.ExecuteAsync<IssuesSilently>(Apple);
            Assert.True(_tickets.Count == 1, $"{_tickets.Count} tickets");
        }
    }

    [Fact]
    public Task A_method_that_replies_differently_to_a_repeat_is_found()
        => FailsAsync<IssuesNumbers>("the silo is killed after the call of 'issue'", "The step 'issue' is not idempotent: first done 1, then done 2.");

    [Fact]
    public async Task A_reply_with_the_same_value_in_another_spelling_is_no_mistake()
    {
        await using var lab = await StartAsync<QuotesOnePrice>();
        await lab.VerifyAsync(run => run.ExecuteAsync<QuotesOnePrice>(Apple), SagaFaults.RepeatedCalls);
    }

    [Fact]
    public Task A_command_that_differs_between_attempts_is_found()
        => FailsAsync<InventsAnId>("the silo is killed before the call of 'charge'", "The attempts of 'charge' differ");

    [Fact]
    public Task A_method_that_forgets_a_refusal_after_which_the_saga_went_on_is_found()
        => FailsAsync<ForgetsItsRefusal>("the silo is killed after the call of 'issue'", "after it had refused it");

    [Fact]
    public async Task An_own_key_that_differs_between_attempts_is_found()
    {
        await using var service = await Receiver.StartAsync();
        await using var lab = await StartAsync<InventsAKey>();
        await FailsAsync(
            lab.VerifyAsync(run => run.ExecuteAsync<InventsAKey>(new Target(service.Address.ToString()))),
            "the silo is killed before the call of 'book'",
            "The attempts of 'book' differ");
    }

    [Fact]
    public async Task An_undo_that_needs_the_result_of_its_step_is_no_mistake()
    {
        await using var lab = await StartAsync<RefundsTheResult>();

        var runs = await lab.VerifyAsync(run => run.ExecuteAsync<RefundsTheResult>(Apple), SagaFaults.LostReplies);

        Assert.Contains(runs, run => run.Saga.Status == SagaStatus.Compensated);
    }

    [Fact]
    public async Task A_service_that_executes_a_call_after_its_undo_is_found_and_passes_with_receipts()
    {
        await using var service = await Receiver.StartAsync();
        await using var lab = await StartAsync<BooksOverHttp>();
        var input = new Target(service.Address.ToString());
        await FailsAsync(
            lab.VerifyAsync(run => run.ExecuteAsync<BooksOverHttp>(input)), "the call of 'book' arrives after the saga has ended", "after the step was undone");

        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync(TestContext.Current.CancellationToken);
        await SagaStep.PrepareAsync(connection, TestContext.Current.CancellationToken);
        var booked = 0;
        service.Answer = async (request, http) =>
        {
            var result = await SagaStep.HandleAsync(http, connection, _ => Task.FromResult(Results.Ok(booked += request.Path == "/book" ? 1 : -1)));
            await result.ExecuteAsync(http);
        };
        await lab.VerifyAsync(async run =>
        {
            booked = 0;
            var saga = await run.ExecuteAsync<BooksOverHttp>(input);
            Assert.Equal(saga.Status == SagaStatus.Completed ? 1 : 0, booked);
        });
    }

    private static async Task FailsAsync(Task verifying, string fault, string wrong)
    {
        var failure = await Assert.ThrowsAsync<SagaLabException>(() => verifying);
        TestContext.Current.TestOutputHelper?.WriteLine(failure.Message);
        Assert.StartsWith($"The run failed when {fault}.", failure.Message, StringComparison.Ordinal);
        Assert.Contains(wrong, failure.Message, StringComparison.Ordinal);
    }

    private static Task<int> IssueAsync(List<string> tickets, string id)
    {
        tickets.Add(id);
        return Task.FromResult(tickets.Count(ticket => ticket == id));
    }

    private async Task FailsAsync<TDefinition>(string fault, string wrong)
        where TDefinition : SagaDefinition, new()
    {
        await using var lab = await StartAsync<TDefinition>();
        await FailsAsync(lab.VerifyAsync(run => run.ExecuteAsync<TDefinition>(Apple)), fault, wrong);
    }

    private Task<SagaLab> StartAsync<TDefinition>()
        where TDefinition : SagaDefinition, new()
        => SagaLab.StartAsync(actors => actors.AddEntity<Payment>().AddSaga<TDefinition>(), silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Services.AddSingleton(_tickets);
        });

    internal sealed record Target(string Name);

    [Saga("issues-silently")]
    internal sealed class IssuesSilently : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga
            .Pivot("issue", step => step.Do<List<string>>((tickets, x, _) => IssueAsync(tickets, x.Id)));
    }

    [Saga("issues-numbers")]
    internal sealed class IssuesNumbers : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga
            .Pivot("issue", step => step.Do<List<string>, int>((tickets, x, _) => IssueAsync(tickets, x.Id)));
    }

    [Saga("quotes-one-price")]
    internal sealed class QuotesOnePrice : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga.Pivot("quote", step => step
            .Do<List<string>, decimal>(async (calls, x, _) => await IssueAsync(calls, x.Id) % 2 == 0 ? 9.5m : 9.50m));
    }

    [Saga("invents-an-id")]
    internal sealed class InventsAnId : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga
            .Pivot("charge", step => step.Do<Payment>(_ => Guid.NewGuid().ToString(), _ => new Charge(5, "4000-0001")));
    }

    [Saga("invents-a-key")]
    internal sealed class InventsAKey : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga
            .Pivot("book", step => step.Do(x => HttpCommand.Post(x.Input.Name).WithHeader("Idempotency-Key", $"{Guid.NewGuid()}")));
    }

    [Saga("forgets-its-refusal")]
    internal sealed class ForgetsItsRefusal : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga.Pivot("issue", step => step
            .Do<List<string>>(async (calls, x, _) =>
            {
                await IssueAsync(calls, x.Id);
                if (calls.Count(id => id == x.Id) == 1) throw new StepRefusedException("sold-out", "No tickets are left.");
            })
            .ContinueOn("sold-out"));
    }

    [Saga("refunds-the-result")]
    internal sealed class RefundsTheResult : SagaDefinition<Target>
    {
        protected override void Build(SagaBuilder<Target> saga) => saga
            .Compensatable("charge", step => step
                .Do<Payment>(x => x.Id, _ => new Charge(5, "4000-0001"))
                .Undo<Payment>(x => x.Id, x => new Refund($"It was {x.Result<PaymentReceipt>("charge").Status}.")));
    }

    [Saga("books-over-http")]
    internal sealed class BooksOverHttp : SagaDefinition<Target>
    {
        // A request can take longer than this. It does not time out, because the lab's clock stands still meanwhile.
        protected override void Build(SagaBuilder<Target> saga) => saga
            .Compensatable("book", step => step
                .Do(x => HttpCommand.Post($"{x.Input.Name}book"))
                .Undo(x => HttpCommand.Post($"{x.Input.Name}cancel"))
                .Timeout(TimeSpan.FromMilliseconds(10)));
    }
}
