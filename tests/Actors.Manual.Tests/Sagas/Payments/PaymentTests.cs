using System.Net;
using System.Net.Http.Json;
using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas.Payments;

/// <summary>The sagas of docs/saga-payments.md.</summary>
[SecondTier]
public sealed class PaymentTests
{
    [Fact]
    public async Task A_lost_response_charges_once_and_a_refused_credit_is_refunded()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        await using var server = await ExampleServer.StartAsync(builder =>
        {
            builder.Configuration["Payments:Url"] = provider.Url;
            builder.Configuration["Payments:ApiKey"] = "test-key";
            builder.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            builder.AddActorsServer(actors => actors.AddSaga<BuyCredit>());
            builder.Services.AddScoped<ICredits, Credits>();
            builder.Services.Configure<PaymentOptions>(builder.Configuration.GetSection("Payments"));
        });
        var actors = server.Client;
        provider.Inject("order-1", PaymentFault.LostResponse);
        provider.Decline("declined");

        var saga = await actors.Sagas.StartAsync("order-1", new CreditOrder("ada", Price: 900, Credit: 1000));
        var declined = await actors.Sagas.StartAsync("declined", new CreditOrder("ada", Price: 900, Credit: 1000));
        var refunded = await actors.Sagas.StartAsync("refunded", new CreditOrder("ada", Price: 900, Credit: 0));

        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal("card_declined", (await declined.WaitAsync(Eventually.DefaultTimeout)).Error?.Code);
        Assert.Equal(SagaStatus.Compensated, (await refunded.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, provider.BooksOf("order-1"));
        Assert.Equal(new PaymentBooks { Declines = 1 }, provider.BooksOf("declined"));
        Assert.Equal(new PaymentBooks { Charges = 1, Refunds = 1 }, provider.BooksOf("refunded"));
    }

    [Fact]
    public async Task The_endpoint_answers_with_only_the_status_and_the_code()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        await using var server = await ExampleServer.StartAsync(Register, Map);
        using var http = new HttpClient { BaseAddress = server.Address };
        provider.Decline("order-1");

        await Eventually.ReadAsync(OrderAsync, answer => answer == """{"status":"Compensated","code":"card_declined"}""");

        Assert.Equal(new PaymentBooks { Declines = 1 }, provider.BooksOf("order-1"));

        void Register(WebApplicationBuilder builder)
        {
            builder.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            builder.AddActorsServer(actors => actors.AddSaga<BuyCredit>());
            builder.Services.AddScoped<ICredits, Credits>().Configure<PaymentOptions>(options => options.Url = provider.Url);
        }

        static void Map(WebApplication app)
        {
            app.MapPut("/orders/{id}", async (string id, ActorsClient actors) =>
            {
                var saga = await actors.Sagas.StartAsync(id, new CreditOrder("ada", Price: 900, Credit: 1000));
                var current = await saga.WaitAsync(TimeSpan.FromSeconds(5));
                return new { Status = $"{current.Status}", current.Error?.Code };
            });
        }

        async Task<string> OrderAsync()
        {
            using var response = await http.PutAsync("/orders/order-1", content: null);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task A_test_host_charges_once_after_a_lost_response()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddSaga<BuyCredit>(), silo =>
        {
            provider.ConfigureSilo(silo);
            silo.Services.Configure<PaymentOptions>(options => options.Url = provider.Url);
            silo.Services.AddScoped<ICredits, Credits>();
        });
        provider.Inject("order-1", PaymentFault.LostResponse);      // Or provider.Decline("order-1").

        await host.Client.Sagas.StartAsync("order-1", new CreditOrder("ada", Price: 900, Credit: 1000));
        await host.SettleAsync();

        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, provider.BooksOf("order-1"));
    }

    [Fact]
    public async Task The_books_agree_with_both_sagas_when_replies_are_lost()
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(provider.Url) };
        await using var lab = await SagaLab.StartAsync(
            actors => actors.AddEntity<Wallet>().AddSaga<BuyCredit>().AddSaga<TopUp>(), silo =>
        {
            provider.ConfigureSilo(silo);
            silo.Services.Configure<PaymentOptions>(options => (options.Url, options.ApiKey) = (provider.Url, "test-key"));
            silo.Services.AddScoped<ICredits, Credits>();
            silo.Services.AddSingleton<ICards>(new Cards(http));
        });

        await VerifyAsync(run => run.ExecuteAsync<BuyCredit>(new CreditOrder("ada", Price: 900, Credit: 1000)));
        await VerifyAsync(run => run.ExecuteAsync<TopUp>(new TopUpOrder("ada", Price: 900, Credit: 1000)));

        async Task VerifyAsync(Func<SagaLabRun, Task<SagaDescription>> execute)
        {
            var runs = await lab.VerifyAsync(execute, SagaFaults.LostReplies);

            Assert.All(runs, run => Assert.Equal(run.Saga.Status == SagaStatus.Completed ? 900 : 0, provider.BooksOf(run.Id).Balance));
            Assert.Contains(runs, run => provider.BooksOf(run.Id).Refunds == 1);
        }
    }

    private sealed class Cards(HttpClient http) : ICards
    {
        public Task<string> ChargeAsync(string orderId, long cents, string idempotencyKey, CancellationToken cancellationToken)
            => PostAsync("charges", new { Reference = orderId, Amount = cents }, idempotencyKey, cancellationToken);

        public Task RefundAsync(string chargeId, string idempotencyKey, CancellationToken cancellationToken)
            => PostAsync("refunds", new { Charge = chargeId }, idempotencyKey, cancellationToken);

        private async Task<string> PostAsync(string path, object body, string key, CancellationToken cancellationToken)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(body) };
            request.Headers.Add("Idempotency-Key", key);
            using var response = await http.SendAsync(request, cancellationToken);
            if (response.StatusCode == HttpStatusCode.PaymentRequired) throw new StepRefusedException("card-declined", "Declined.");

            return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ChargeReply>(cancellationToken))!.Id;
        }
    }
}
