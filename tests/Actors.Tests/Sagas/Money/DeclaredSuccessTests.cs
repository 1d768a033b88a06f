using Actors.Sagas;
using Actors.Testing;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>Sagas in JSON against providers that decline with 200, or read their key from another header.</summary>
[SecondTier]
public sealed class DeclaredSuccessTests(MoneyHost host) : IClassFixture<MoneyHost>
{
    private const string Success = "'doneCodePath':'status','doneCodes':['succeeded'],'refusedCodes':['failed']";
    private const string Succeeded = "{'status':'succeeded'}";

    [Theory]
    [InlineData(Succeeded, SagaStatus.Completed, null)]
    [InlineData("{'status':'failed'}", SagaStatus.Compensated, "failed")]
    [InlineData("{'status':'review'}", SagaStatus.Stuck, SagaErrorCodes.UnexpectedReply)]
    public async Task A_maintenance_page_is_retried_and_the_next_response_decides(string body, SagaStatus status, string? code)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay',{Success}}},{Quick}}}");
        till.Answer((200, "We are back soon."), (200, body));

        Assert.Equal((status, code), await EndAsync(await till.StartAsync()));
        Assert.Equal(["/pay", "/pay"], till.Paths);
    }

    [Theory]
    [InlineData(Succeeded, SagaStatus.Compensated)]
    [InlineData("{'status':'failed'}", SagaStatus.Stuck)]
    [InlineData("{'status':'review'}", SagaStatus.Stuck)]
    public async Task A_saga_is_compensated_only_if_its_refund_has_succeeded(string body, SagaStatus status)
    {
        await using var till = await OpenAsync(
            host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},'undo':{{'url':'SERVICE/refund',{Success}}},{Once}}},{Ship}");
        till.Answer((200, "{}"), (409, ""), (200, body));

        Assert.Equal(status, (await EndAsync(await till.StartAsync())).Status);
    }

    [Theory]
    [InlineData("")]
    [InlineData(",'headers':{'PayPal-Request-Id':'pay-{{id}}'}")]
    public async Task A_lost_response_charges_once_at_a_provider_with_its_own_header(string headers)
    {
        await using var provider = await TestPaymentProvider.StartAsync();
        provider.KeyHeader = "PayPal-Request-Id";
        provider.Inject("order", PaymentFault.LostResponse);
        var request = $"'url':'{provider.Url}/charges','body':{{'reference':'order','amount':900}}"
            + ",'keyHeader':'PayPal-Request-Id','keyLifetimeSeconds':21600";
        await using var till = await OpenAsync(host, $"{{'name':'pay','class':'pivot','do':{{{request}{headers}}},{Quick}}}");

        Assert.Equal((SagaStatus.Completed, null), await EndAsync(await till.StartAsync()));
        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, provider.BooksOf("order"));
        Assert.All(provider.Network.Sent, sent => Assert.Matches("^(pay-1|[0-9a-f]{32})$", sent.Request.Key));
    }

    [Fact]
    public async Task An_own_key_in_another_header_does_not_take_the_response_to_another_saga()
    {
        const string Request =
            "{'url':'SERVICE/pay','keyHeader':'Request-Id','keyLifetimeSeconds':86400,'headers':{'Request-Id':'pay-{{id}}'}}";
        await using var till = await OpenAsync(host, $"{{'name':'pay','do':{Request},'undo':{{'url':'SERVICE/refund'}}}}");
        till.Service.Answer = (_, http) => ServiceSaga.ReplyAsync(http, 200, "{}", "Idempotent-Replayed: true");

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.KeyTaken), await EndAsync(await till.StartAsync()));
    }
}
