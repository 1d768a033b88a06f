using System.Net.Http.Json;
using System.Text.Json;
using Actors.Manual.Tests.Pages;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas.Dunning;

/// <summary>The recipe for invoices in docs/recipes.md, judged by the books of a provider.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(DunningTests))]
public sealed class DunningTests : IAsyncLifetime
{
    private static readonly PaymentBooks ChargedOnce = new() { Charges = 1, Balance = 900 };

    private readonly TempFolder _folder = new();
    private TestPaymentProvider _provider = null!;

    public static TheoryData<string> Languages => ["C#", "JSON"];

    public async ValueTask InitializeAsync() => _provider = await TestPaymentProvider.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _provider.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Languages))]
    public async Task A_webhook_ends_the_attempts_whether_it_is_early_twice_or_late(string language)
    {
        await using var host = await StartAsync(language);
        string[] ids = ["early", "twice", "late", "never"];
        foreach (var id in ids) _provider.Decline(id, times: 9);
        Assert.True(await ReceiveAsync(host, "early", "pay-1"));
        foreach (var id in ids) await CollectAsync(host, id);

        await PassAsync(host, days: 1);
        Assert.True(await ReceiveAsync(host, "twice", "pay-2") && await ReceiveAsync(host, "twice", "pay-2"));
        Assert.False(await ReceiveAsync(host, "twice", "another-payment"));
        await PassAsync(host, days: 3);
        await PassAsync(host, days: 6.9);
        Assert.Equal("0 0 0 0", await SuspensionsAsync(host.Client, ids));
        await PassAsync(host, days: 0.1);
        Assert.Equal("0 0 1 1", await SuspensionsAsync(host.Client, ids));
        Assert.True(await ReceiveAsync(host, "late", "pay-3"));
        await host.SettleAsync();
        await PassAsync(host, days: 365);

        Assert.Equal("0 0 0 1", await SuspensionsAsync(host.Client, ids));
        Assert.Equal([(0, 0), (2, 0), (4, 0), (4, 0)], ids.Select(_provider.BooksOf).Select(books => (books.Declines, books.Charges)));
        Assert.Equal(0, await host.Client.Sagas.CountAsync(new ListSagas { Statuses = [SagaStatus.Running, SagaStatus.Stuck] }));
    }

    [Theory]
    [MemberData(nameof(Languages))]
    public async Task Only_the_listed_decline_is_retried(string language)
    {
        await using var host = await StartAsync(language);
        _provider.Decline("declined");
        _provider.Decline("expired", code: "expired_card");
        var (declined, expired) = (await CollectAsync(host, "declined"), await CollectAsync(host, "expired"));

        await PassAsync(host, days: 1);

        Assert.Equal((SagaStatus.Completed, null), await OutcomeAsync(declined));
        Assert.Equal(ChargedOnce with { Declines = 1 }, _provider.BooksOf("declined"));
        Assert.Equal((SagaStatus.Compensated, "expired_card"), await OutcomeAsync(expired));
    }

    [Fact]
    public async Task A_code_that_is_added_to_both_lists_in_json_suspends_too()
    {
        await using var host = await StartAsync("JSON");
        var document = await host.Client.Sagas.ReadDefinitionAsync("collect-invoice", version: 1);
        var extended = document.Replace("\"card_declined\"]", "\"card_declined\",\"expired_card\"]", StringComparison.Ordinal);
        await host.Client.Sagas.DefineAsync("collect-invoice", version: 2, extended);
        _provider.Decline("expired", times: 9, code: "expired_card");
        await CollectAsync(host, "expired");

        foreach (var days in new[] { 1, 3, 7 }) await PassAsync(host, days);

        Assert.Equal("1", await SuspensionsAsync(host.Client, ["expired"]));
    }

    [Theory]
    [MemberData(nameof(Languages))]
    public async Task A_charge_in_doubt_is_not_repeated_after_the_provider_has_forgotten_its_key(string language)
    {
        await using var host = await StartAsync(language);
        _provider.Inject("friday", PaymentFault.LostResponse, PaymentFault.Unauthorized);
        var saga = await CollectAsync(host, "friday");
        await PassAsync(host, days: 3);

        await saga.RetryAsync();
        await host.SettleAsync();

        Assert.Equal(ChargedOnce, _provider.BooksOf("friday"));
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await OutcomeAsync(saga));
    }

    [Theory]
    [MemberData(nameof(Languages))]
    public async Task A_gateways_401_does_not_end_the_collection(string language)
    {
        await using var host = await StartAsync(language);
        _provider.Inject("gateway", PaymentFault.Unauthorized);
        var saga = await CollectAsync(host, "gateway");
        Assert.Equal((SagaStatus.Stuck, "http-401"), await OutcomeAsync(saga));

        await saga.RetryAsync();
        await host.SettleAsync();

        Assert.Equal(ChargedOnce, _provider.BooksOf("gateway"));
    }

    [Theory]
    [MemberData(nameof(Languages))]
    public async Task A_webhook_with_other_input_still_ends_the_attempts(string language)
    {
        await using var host = await StartAsync(language);
        _provider.Decline("changed");
        await host.Client.Sagas.StartAsync("changed", InvoiceOf("changed") with { Cents = 800 });
        await host.SettleAsync();

        Assert.True(await ReceiveAsync(host, "changed", "pay-1"));
        await PassAsync(host, days: 1);

        Assert.Equal(new PaymentBooks { Declines = 1 }, _provider.BooksOf("changed"));
    }

    [Fact]
    public async Task An_id_that_is_not_ASCII_is_charged_in_CSharp_and_refused_at_the_start_in_JSON()
    {
        await using var json = await StartAsync("JSON");
        await Assert.ThrowsAsync<ActorsException>(() => CollectAsync(json, "Müller-1"));

        await using var host = await StartAsync("C#");
        await CollectAsync(host, "Müller-1");

        Assert.Equal(ChargedOnce, _provider.BooksOf("Müller-1"));
    }

    [Fact]
    public async Task Both_languages_have_the_same_plan()
    {
        Assert.Equal(await PlanAsync("C#"), await PlanAsync("JSON"));

        async Task<string> PlanAsync(string language)
        {
            await using var host = await StartAsync(language);
            var plan = await (await CollectAsync(host, "plan")).PlanAsync();
            return JsonSerializer.Serialize(plan with { Hash = "", Steps = [.. plan.Steps.Select(step => step with { Duration = null })] });
        }
    }

    [Fact]
    public async Task Each_invoice_is_charged_once_through_a_kill_and_a_restore()
    {
        Requires.Posix("bash");
        using var terminal = new Terminal(new Uri(_provider.Url));
        var (live, backup, restored) = (PathOf("live"), PathOf("backup"), PathOf("restored"));
        _provider.Inject("in-backup", PaymentFault.LostResponse, PaymentFault.Slow);
        await using (var host = await StartOnAsync(live))
        {
            await host.Client.Sagas.StartAsync("in-backup", InvoiceOf("in-backup"));
            await Eventually.HoldsAsync(() => _provider.BooksOf("in-backup").Charges == 1);
            await terminal.RunAsync($"actors store backup '{backup}' --data '{live}'");

            await host.RestartAsync(crash: true);
            await CompleteAsync(host);
        }

        await terminal.RunAsync($"actors store restore '{backup}' --data '{restored}'");
        await using var again = await StartOnAsync(restored);
        using var resumed = await again.Http.PostAsJsonAsync("/v1/store/actions/resume", new { });
        resumed.EnsureSuccessStatusCode();
        await CompleteAsync(again);

        Assert.Equal([ChargedOnce, ChargedOnce], [_provider.BooksOf("in-backup"), _provider.BooksOf("lost")]);

        async Task CompleteAsync(ActorsTestHost host)
        {
            await host.Client.Sagas.StartAsync("lost", InvoiceOf("lost"));
            var completed = new ListSagas { Statuses = [SagaStatus.Completed] };
            await Eventually.StepAsync(async () => await host.Client.Sagas.CountAsync(completed) == 2, () =>
            {
                _provider.Release();
                return host.AdvanceAsync(TimeSpan.FromSeconds(1));
            });
        }
    }

    [Theory]
    [InlineData(1, false, SagaFaults.All)]
    [InlineData(4, false, SagaFaults.Kills | SagaFaults.LateCalls)]
    [InlineData(4, true, SagaFaults.All | SagaFaults.Cancellations)]
    public async Task No_fault_of_the_lab_charges_twice_or_suspends_a_customer_who_has_paid(int declines, bool isPaid, SagaFaults faults)
    {
        var charges = declines < 4 ? 1 : 0;
        await using var lab = await SagaLab.StartAsync(Configure, ConfigureSilo);
        await lab.VerifyAsync(TestAsync, faults);

        async Task TestAsync(SagaLabRun run)
        {
            _provider.Decline(run.Id, declines);
            await run.ExecuteAsync<CollectInvoice>(InvoiceOf(run.Id), isPaid ? [("paid", new Payment("pay-1"))] : []);

            var books = _provider.BooksOf(run.Id);
            Assert.Equal((isPaid ? 1 : declines, charges), (books.Declines, books.Charges));
            Assert.Equal(isPaid || charges == 1 ? "0" : "1", await SuspensionsAsync(run.Client, run.Id));
        }
    }

    private static void Configure(ActorsBuilder actors) => actors.AddEntity<Customer>().AddSaga<CollectInvoice>();

    private static Invoice InvoiceOf(string id) => new($"customer-{id}", 900);

    private static async Task<SagaHandle> CollectAsync(ActorsTestHost host, string id)
    {
        var saga = await host.Client.Sagas.StartAsync(id, InvoiceOf(id));
        await host.SettleAsync();
        return saga;
    }

    private static async Task<(SagaStatus Status, string? Code)> OutcomeAsync(SagaHandle handle)
    {
        var saga = await handle.DescribeAsync();
        return (saga.Status, saga.Error?.Code);
    }

    private static async Task<string> SuspensionsAsync(ActorsClient actors, params string[] ids)
    {
        var customers = await Task.WhenAll(ids.Select(id => actors.Entities.Get<Customer>(InvoiceOf(id).Customer).DescribeAsync()));
        return string.Join(' ', customers.Select(customer => customer?.State.Suspensions ?? 0));
    }

    /// <summary>Returns whether the saga has taken the payment.</summary>
    private static async Task<bool> ReceiveAsync(ActorsTestHost host, string invoiceId, string paymentId)
    {
        var (actors, invoice) = (host.Client, InvoiceOf(invoiceId));
        try
        {
            await actors.Sagas.Get<CollectInvoice>(invoiceId).SignalOrStartAsync(CollectInvoice.Paid, new Payment(paymentId), invoice);
            return true;
        }
        catch (ActorsException exception) when (exception.Code is ActorsErrorCode.SagaActionConflict or ActorsErrorCode.Purged)
        {
            // The saga has ended, or has another payment. Compare this one with the saga's result.
            return false;
        }
    }

    private static async Task PassAsync(ActorsTestHost host, double days)
    {
        await host.AdvanceAsync(TimeSpan.FromDays(days));
        await host.SettleAsync();
    }

    private string PathOf(string name) => _folder.Combine(name);

    private async Task<ActorsTestHost> StartAsync(string language)
    {
        if (language == "C#") return await ActorsTestHost.StartAsync(Configure, ConfigureSilo);

        var document = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "samples", "collect-invoice.json"));
        var local = document.Replace("https://payments.example", _provider.Url, StringComparison.Ordinal);
        var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Customer>(), ConfigureSilo);
        await host.Client.Sagas.DefineAsync("collect-invoice", version: 1, local);
        return host;
    }

    private Task<ActorsTestHost> StartOnAsync(string data)
        => ActorsTestHost.StartAsync(actors => Configure(actors.UseSqlite(Path.Combine(data, "actors.db"))), ConfigureSilo);

    private void ConfigureSilo(ISiloBuilder silo)
    {
        silo.Services.Configure<Provider>(provider => provider.Url = _provider.Url);
        _provider.ConfigureSilo(silo);
    }
}
