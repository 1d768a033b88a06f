using Actors.Manual.Tests.Sagas.Dunning;
using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Manual.Tests.TestHosts;

/// <summary>The examples of docs/testing.md that use the payment provider.</summary>
[SecondTier]
public sealed class PaymentExamples
{
    [Fact]
    public async Task The_books_agree_with_a_saga_through_every_fault_and_cancellation()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        await using var lab = await SagaLab.StartAsync(actors => actors.AddSaga<Checkout>(), silo =>
        {
            provider.ConfigureSilo(silo);
            silo.Services.Configure<Provider>(options => options.Url = provider.Url);
        });

        await lab.VerifyAsync(TestAsync, SagaFaults.All | SagaFaults.Cancellations);

        async Task TestAsync(SagaLabRun run)
        {
            provider.Decline(run.Id, times: 1);

            var saga = await run.ExecuteAsync<Checkout>(new Cart(Cents: 900));

            Assert.Equal(saga.Status == SagaStatus.Completed ? 900 : 0, provider.BooksOf(run.Id).Balance);
        }
    }

    [Fact]
    public async Task The_lab_cancels_during_each_call_and_each_wait()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        await using var lab = await SagaLab.StartAsync(actors => actors.AddSaga<Checkout>(), SiloOf(provider));

        var runs = await lab.VerifyAsync(TestAsync, SagaFaults.Cancellations);

        string[] expected =
        [
            "no fault is injected: Completed, 1 charged, 0 refunded",
            "the saga is cancelled during the call of 'charge': Compensated, 0 charged, 0 refunded",
            "the saga is cancelled during the call of 'charge~1': Compensated, 1 charged, 1 refunded",
            "the saga is cancelled during the wait at 'charge' after the call of 'charge': Compensated, 0 charged, 0 refunded",
            "the saga is cancelled during the wait at 'cooling-off' after the call of 'charge~1': Compensated, 1 charged, 1 refunded",
        ];
        var outcomes = from run in runs
                       let books = provider.BooksOf(run.Id)
                       select $"{run.Fault}: {run.Saga.Status}, {books.Charges} charged, {books.Refunds} refunded";
        Assert.Equal(expected, outcomes);

        Task TestAsync(SagaLabRun run)
        {
            provider.Decline(run.Id);
            return run.ExecuteAsync<Checkout>(new Cart(Cents: 900));
        }
    }

    [Fact]
    public async Task A_late_request_and_a_lost_response_charge_once()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<Checkout>(), SiloOf(provider));

        provider.Inject("cart-1", PaymentFault.Late, PaymentFault.LostResponse);
        await host.Client.Sagas.StartAsync("cart-1", new Cart(Cents: 900));
        await host.SettleAsync();
        provider.Release();

        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, provider.BooksOf("cart-1"));
    }

    private static Action<ISiloBuilder> SiloOf(TestPaymentProvider provider) => silo =>
    {
        provider.ConfigureSilo(silo);
        silo.Services.Configure<Provider>(options => options.Url = provider.Url);
    };

    private sealed record Cart(long Cents) : ISagaInput<Checkout>;

    [Saga("checkout")]
    private sealed class Checkout(IOptions<Provider> provider) : SagaDefinition<Cart>
    {
        private static readonly StepResult<Payment> Charge = new("charge");

        private static readonly SagaRetry NextDay = new()
        {
            Attempts = 2,
            Delay = TimeSpan.FromDays(1),
            DelayMax = TimeSpan.FromDays(1),
            RetriedCodes = ["card_declined"],
        };

        protected override void Build(SagaBuilder<Cart> saga) => saga
            .Compensatable(Charge, step => step
                .Do(x => Post("charges", new { Reference = x.Id, Amount = x.Input.Cents }) with { RefusedStatuses = [402] })
                .Undo(x => Post("refunds", new { Charge = x.Result(Charge).Id }))
                .Retry(NextDay))
            .Delay("cooling-off", TimeSpan.FromDays(14));

        private HttpCommand Post(string path, object body) => HttpCommand.Post($"{provider.Value.Url}/{path}", body) with
        {
            RefusalCodePath = "error.code",
            KeyLifetime = TimeSpan.FromHours(24),
        };
    }
}
