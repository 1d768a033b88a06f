using Actors.Manual.Tests.Pages;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas.Dunning;

/// <summary>The recipe of docs/dunning.md, against a provider on a real port.</summary>
[SecondTier]
public sealed class DunningTests : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("actors-dunning-");
    private PaymentProvider _provider = null!;

    public async ValueTask InitializeAsync() => _provider = await PaymentProvider.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _provider.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("C#")]
    [InlineData("JSON")]
    public async Task A_webhook_ends_the_attempts_whether_it_is_early_twice_or_late(string language)
    {
        await using var host = await ActorsTestHost.StartAsync(
            language == "C#" ? Configure : actors => actors.AddEntity<Customer>(), ConfigureSilo);
        var document = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "samples", "collect-invoice.json"));
        var local = document.Replace("https://payments.example", _provider.Url, StringComparison.Ordinal);
        if (language == "JSON") await host.Client.Sagas.DefineAsync("collect-invoice", version: 1, local);
        string[] ids = ["early", "twice", "late", "never"];
        Assert.True(await ReceiveAsync(host, "early", "pay-1"));
        foreach (var id in ids) await host.Client.Sagas.StartAsync(id, InvoiceOf(id));
        await host.SettleAsync();

        await PassAsync(host, days: 1);
        Assert.True(await ReceiveAsync(host, "twice", "pay-2") && await ReceiveAsync(host, "twice", "pay-2"));
        Assert.False(await ReceiveAsync(host, "twice", "another-payment"));
        await PassAsync(host, days: 3);
        await PassAsync(host, days: 6.9);
        Assert.Equal("0 0 0 0", await SuspensionsAsync(host, ids));
        await PassAsync(host, days: 0.1);
        Assert.Equal("0 0 1 1", await SuspensionsAsync(host, ids));
        Assert.True(await ReceiveAsync(host, "late", "pay-3"));
        await host.SettleAsync();
        await PassAsync(host, days: 365);

        Assert.Equal("0 0 0 1", await SuspensionsAsync(host, ids));
        Assert.Equal([(0, 0), (2, 0), (4, 0), (4, 0)], ids.Select(_provider.CountOf));
        Assert.Equal(0, await host.Client.Sagas.CountAsync(new ListSagas { Statuses = [SagaStatus.Running, SagaStatus.Stuck] }));
    }

    [Fact]
    public async Task Each_invoice_is_charged_once_through_a_kill_and_a_restore()
    {
        Requires.Posix("bash");
        using var terminal = new Terminal(new Uri(_provider.Url));
        var (live, backup, restored) = (PathOf("live"), PathOf("backup"), PathOf("restored"));
        await using (var host = await StartAsync(live))
        {
            await host.Client.Sagas.StartAsync("in-backup", new Invoice("declines-1", 900));
            await host.SettleAsync();
            await terminal.RunAsync($"actors store backup '{backup}' --data '{live}'");

            var killed = new TaskCompletionSource();
            _provider.BeforeResponse = () => killed.Task.WaitAsync(Eventually.DefaultTimeout);
            await host.Client.Sagas.StartAsync("lost", new Invoice("declines-0", 900));
            await Eventually.HoldsAsync(() => _provider.CountOf("lost").Charged == 1);
            await host.RestartAsync(crash: true);
            killed.SetResult();
            await CompleteAsync(host);
        }

        await terminal.RunAsync($"actors store restore '{backup}' --data '{restored}'");
        await using var again = await StartAsync(restored);
        await again.Client.Sagas.StartAsync("lost", new Invoice("declines-0", 900));
        await again.SettleAsync();
        await CompleteAsync(again);

        Assert.Equal([(1, 1), (0, 1)], [_provider.CountOf("in-backup"), _provider.CountOf("lost")]);
    }

    [Theory]
    [InlineData(1, false, SagaFaults.All)]
    [InlineData(4, false, SagaFaults.Kills | SagaFaults.LateCalls)]
    [InlineData(4, true, SagaFaults.All)]
    public async Task No_fault_of_the_lab_charges_twice_or_suspends_a_customer_who_has_paid(int declines, bool isPaid, SagaFaults faults)
    {
        var charges = declines < 4 ? 1 : 0;
        await using var lab = await SagaLab.StartAsync(Configure, ConfigureSilo);
        await lab.VerifyAsync(TestAsync, faults);

        async Task TestAsync(SagaLabRun run)
        {
            var customer = $"declines-{declines}";
            await run.ExecuteAsync<CollectInvoice>(new Invoice(customer, 900), isPaid ? [("paid", new Payment("pay-1"))] : []);

            var suspensions = (await run.Client.Entities.Get<Customer>(customer).DescribeAsync())?.State.Suspensions ?? 0;
            Assert.Equal((isPaid ? 1 : declines, charges), _provider.CountOf(run.Id));
            Assert.Equal(isPaid || charges == 1 ? 0 : 1, suspensions);
        }
    }

    private static void Configure(ActorsBuilder actors) => actors.AddEntity<Customer>().AddSaga<CollectInvoice>();

    private static Invoice InvoiceOf(string id) => new($"{id}-declines-9", 900);

    private static async Task<string> SuspensionsAsync(ActorsTestHost host, string[] ids)
    {
        var customers = await Task.WhenAll(ids.Select(id => host.Client.Entities.Get<Customer>(InvoiceOf(id).Customer).DescribeAsync()));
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

    private static async Task CompleteAsync(ActorsTestHost host)
    {
        await PassAsync(host, days: 1);
        Assert.Equal(2, await host.Client.Sagas.CountAsync(new ListSagas { Statuses = [SagaStatus.Completed] }));
    }

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private Task<ActorsTestHost> StartAsync(string data)
        => ActorsTestHost.StartAsync(actors => Configure(actors.UseSqlite(Path.Combine(data, "actors.db"))), ConfigureSilo);

    private void ConfigureSilo(ISiloBuilder silo)
    {
        silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
        silo.Services.Configure<Provider>(provider => provider.Url = _provider.Url);
    }
}
