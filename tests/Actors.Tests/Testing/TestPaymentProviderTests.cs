using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Testing;

public sealed class TestPaymentProviderTests : IAsyncLifetime
{
    private readonly HttpClient _http = new() { Timeout = Eventually.DefaultTimeout };
    private TestPaymentProvider _provider = null!;

    private PaymentBooks Books => _provider.BooksOf("order");

    public async ValueTask InitializeAsync() => _provider = await TestPaymentProvider.StartAsync();

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _provider.DisposeAsync();
    }

    [Fact]
    public async Task A_key_repeats_its_response_and_rejects_another_body()
    {
        var form = new FormUrlEncodedContent([new("amount", "900"), new("reference", "order")]);

        Assert.Equal(["200 ch_1", "200 ch_1"], [await ChargeAsync("a"), await PostAsync("charges", "a", form)]);
        Assert.Equal("422 idempotency_key_reused", await ChargeAsync("a", amount: 901));
        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, Books);
    }

    [Fact]
    public async Task A_key_expires_by_the_clock_of_the_host_and_a_later_host_does_not_turn_it_back()
    {
        await using (var host = await ActorsTestHost.StartAsync(silo: _provider.ConfigureSilo))
        {
            await ChargeAsync("a");
            await host.AdvanceAsync(TimeSpan.FromHours(23));
        }

        await using var later = await ActorsTestHost.StartAsync(silo: _provider.ConfigureSilo);
        Assert.Equal("200 ch_1", await ChargeAsync("a"));
        await later.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal("200 ch_2", await ChargeAsync("a"));
    }

    [Theory]
    [InlineData(true, "402 card_declined")]
    [InlineData(false, "200 ch_1")]
    public async Task A_decline_is_stored_or_not(bool storesRefusals, string repeat)
    {
        _provider.StoresRefusals = storesRefusals;
        _provider.Decline("order");

        Assert.Equal(["402 card_declined", repeat], [await ChargeAsync("a"), await ChargeAsync("a")]);
        Assert.Equal(1, Books.Declines);
    }

    [Theory]
    [InlineData("charge", "ch_1")]
    [InlineData("reference", "order")]
    public async Task A_refund_needs_a_charge_and_happens_once(string member, string value)
    {
        Assert.Equal("404 resource_missing", await RefundAsync("r"));
        await ChargeAsync("a");

        Assert.Equal(["200 re_ch_1", "400 charge_already_refunded"], [await RefundAsync("r"), await RefundAsync("other")]);
        Assert.Equal(new PaymentBooks { Charges = 1, Refunds = 1 }, Books);

        Task<string> RefundAsync(string key) => PostAsync("refunds", key, JsonContent.Create(new JsonObject { [member] = value }));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("""{"reference":"order"}""")]
    [InlineData("""{"reference":"order","amount":-1}""")]
    public async Task An_invalid_charge_gets_400_and_does_not_use_its_key(string body)
    {
        Assert.Equal("400 parameter_missing", await PostAsync("charges", "a", new StringContent(body)));
        Assert.Equal("200 ch_1", await ChargeAsync("a"));
    }

    [Theory]
    [InlineData(PaymentFault.LostRequest, "lost", 0, 0)]
    [InlineData(PaymentFault.LostResponse, "lost", 1, 1)]
    [InlineData(PaymentFault.Late, "lost", 0, 1)]
    [InlineData(PaymentFault.Unauthorized, "401", 0, 0)]
    public async Task A_fault_decides_whether_and_when_a_request_is_executed(PaymentFault fault, string response, int atOnce, int later)
    {
        _provider.Inject("order", fault);

        Assert.Equal((response, atOnce), (await ChargeAsync("a"), Books.Charges));
        _provider.Release();
        Assert.Equal(later, Books.Charges);
    }

    [Fact]
    public async Task The_key_of_a_slow_request_gets_409_until_its_release()
    {
        _provider.Inject("order", PaymentFault.Slow);
        var slow = ChargeAsync("a");
        await Eventually.HoldsAsync(() => _provider.Network.Held.Count == 1);

        Assert.Equal(("409 idempotency_key_in_use", 0), (await ChargeAsync("a"), Books.Charges));
        Assert.Equal(1, _provider.Release());
        Assert.Equal(["200 ch_1", "200 ch_1"], [await slow, await ChargeAsync("a")]);
    }

    [Theory]
    [InlineData(true, "200 card_declined")]
    [InlineData(false, "200 ch_1")]
    public async Task A_decline_with_200_is_stored_like_any_other(bool stores, string repeat)
    {
        (_provider.DeclinesWith200, _provider.StoresRefusals) = (true, stores);
        _provider.Decline("order");

        Assert.Equal(["200 card_declined", repeat], [await ChargeAsync("a"), await ChargeAsync("a")]);
    }

    [Theory]
    [InlineData(PaymentFault.StoredError, 0)]
    [InlineData(PaymentFault.StoredErrorAfterExecution, 1)]
    public async Task A_stored_500_answers_its_key_and_no_other(PaymentFault fault, int executed)
    {
        _provider.Inject("order", fault);

        Assert.Equal(["500 api_error", "500 api_error"], [await ChargeAsync("a"), await ChargeAsync("a")]);
        Assert.Equal(executed, Books.Charges);
        Assert.Equal($"200 ch_{executed + 1}", await ChargeAsync("b"));
    }

    [Fact]
    public async Task A_key_in_the_wrong_header_is_ignored()
    {
        _provider.KeyHeader = "PayPal-Request-Id";

        Assert.Equal(["200 ch_1", "200 ch_2"], [await ChargeAsync("a"), await ChargeAsync("a")]);
    }

    [Fact]
    public async Task A_pending_charge_is_replayed_as_pending_after_it_has_succeeded()
    {
        _provider.Defer("order");
        await ChargeAsync("a");
        Assert.Equal(new PaymentBooks { Pending = 1 }, Books);
        _provider.Settle("order", succeeds: true);

        var body = JsonContent.Create(new { Reference = "order", Amount = 900 });
        using var request = TestHttp.CreateRequest(HttpMethod.Post, $"{_provider.Url}/charges", body, ("Idempotency-Key", "a"));
        using var repeat = await _http.SendAsync(request, Cancel);

        Assert.Equal("pending", (string?)(await repeat.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["status"]);
        Assert.Equal(["true"], repeat.Headers.GetValues("Idempotent-Replayed"));
        Assert.Equal(new PaymentBooks { Charges = 1, Balance = 900 }, Books);
    }

    [Fact]
    public async Task A_refund_cancels_a_pending_charge()
    {
        _provider.Defer("order");
        await ChargeAsync("a");

        Assert.Equal("200 re_ch_1", await PostAsync("refunds", "b", JsonContent.Create(new { Charge = "ch_1" })));
        Assert.Throws<InvalidOperationException>(() => _provider.Settle("order", succeeds: true));
        Assert.Equal(new PaymentBooks(), Books);
    }

    private Task<string> ChargeAsync(string key, long amount = 900)
        => PostAsync("charges", key, JsonContent.Create(new { Reference = "order", Amount = amount }));

    private async Task<string> PostAsync(string path, string key, HttpContent content)
    {
        using var request = TestHttp.CreateRequest(HttpMethod.Post, $"{_provider.Url}/{path}", content, ("Idempotency-Key", key));
        try
        {
            using var response = await _http.SendAsync(request);
            if (response.Content.Headers.ContentType?.MediaType != "application/json") return $"{(int)response.StatusCode}";

            var body = (await response.Content.ReadFromJsonAsync<JsonNode>())!;
            return $"{(int)response.StatusCode} {body["id"] ?? body["error"]!["code"]}";
        }
        catch (HttpRequestException)
        {
            return "lost";
        }
    }
}
