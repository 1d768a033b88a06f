using System.Collections.Immutable;
using Actors.Sagas;

namespace Actors.Tests.Sagas;

public sealed class CallSecretsTests
{
    private const string Input = """
        {"invoice":"i-1234","order":"0b9f6c1e-5d3a-4f7e-9a21-77c0de5e8b10","name":"Ada L","amount":42,
         "card":{"$actors-secret":{"number":"4242424242424242","code":123,"pin":"77x","phrase":"open sesame?&/"}}}
        """;

    private const string Body = """{"a":{"$actors-secret":"inbody"}}""";

    private static readonly CallSecrets Secrets = new("s-1", [Input], [DoubtNode.Setting]);

    [Theory]
    [InlineData("https://a.test/v1/payment_intents/i-1234/confirm", null)]
    [InlineData("https://a.test:8123/orders/o-0b9f6c1e-5d3a-4f7e-9a21-77c0de5e8b10", null)]
    [InlineData("http://[::1]:80/?saga=s-1&name=Ada%20L&name=Ada+L&amount=42&empty=", null)]
    [InlineData("https://ada:pass@word@a.test/pay", "https://***@a.test/pay")]
    [InlineData("https://a.test/pay#token", "https://a.test/pay")]
    [InlineData("https://a.test/pay?api_key=unknown&bare", "https://a.test/pay?api_key=***&***")]
    [InlineData("https://a.test/pay?4242424242424242=42", "https://a.test/pay?***=42")]
    [InlineData("https://a.test/hooks/xK3vQ9mZpL2wR8tYb5Nc/send", "https://a.test/hooks/***/send")]
    [InlineData("https://a.test/4242424242424242/code123/77X", "https://a.test/***/***/***")]
    [InlineData("https://a.test/i-1234-123", "https://a.test/***")]
    [InlineData("https://77x.a.test/pay", "https://***/pay")]
    [InlineData("https://a.test/open sesame?&//pay", "https://a.test/***/pay")]
    [InlineData("https://a.test/open%20sesame%3f%26%2f/pay", "https://a.test/***/pay")]
    [InlineData("https://a.test/canary/key+4711/pay", "https://a.test/***/pay")]
    [InlineData("https://a.test/bearervalue/tenantname/inbody", "https://a.test/***/tenantname/***")]
    public void An_address_keeps_only_what_is_no_secret(string address, string? shown)
        => Assert.Equal(shown ?? address, Secrets.HideInAddress(Request(address)));

    [Theory]
    [InlineData("invoice-i-1234", "invoice-i-1234")]
    [InlineData("charge-4242424242424242", "***")]
    [InlineData("s-1/canary/key+4711", "***")]
    public void An_own_key_is_shown_unless_it_has_a_secret(string key, string shown)
    {
        var request = Request("https://a.test");
        Assert.Equal(shown, Secrets.Hide(key, request with { Headers = request.Headers!.Add("idempotency-key", key) }));
    }

    private static SagaCommand Request(string address) => new(SagaCommand.HttpKind, address, "POST", Body)
    {
        Headers = ImmutableDictionary<string, string>.Empty.Add("Authorization", "Bearer bearervalue").Add("X-Tenant", "tenantname"),
    };
}
