using System.Net;
using Actors.Outbound;
using Actors.Sagas;
using Actors.Testing.Payments;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Testing;

/// <summary>
/// A payment provider on a free loopback port. It keeps its own books, so a test can check what a saga has really charged.
/// <c>POST /charges</c> takes a <c>reference</c> of your choice and an <c>amount</c>, and returns the charge's <c>id</c>.
/// <c>POST /refunds</c> takes that id as <c>charge</c>, or the <c>reference</c>. Both read JSON, forms, and the header
/// <see cref="KeyHeader"/>. The outcome of a 200 is at <c>status</c>, and the code of an error is at <c>error.code</c>.
/// </summary>
/// <remarks>
/// A refund can get 404 <c>resource_missing</c> or 400 <c>charge_already_refunded</c>. A repeat of a key gets the first response if that
/// was 200, 402 or 500. The same key with another body or address gets 422 <c>idempotency_key_reused</c>, and the key of a request in
/// progress gets 409 <c>idempotency_key_in_use</c>.
/// </remarks>
/// <example>
/// <code>
/// await using var provider = await TestPaymentProvider.StartAsync();
/// await using var host = await ActorsTestHost.StartAsync(actors => actors.AddSaga&lt;Checkout&gt;(), provider.ConfigureSilo);
/// provider.Inject("order-1", PaymentFault.LostResponse);
/// // Run a saga that calls provider.Url.
/// Assert.Equal(1, provider.BooksOf("order-1").Charges);
/// </code>
/// </example>
public sealed class TestPaymentProvider : IAsyncDisposable
{
    private readonly WebApplication _server;
    private readonly ProviderClock _clock = new();
    private readonly PaymentProcessor _processor;

    private TestPaymentProvider(WebApplication server)
    {
        _server = server;
        _processor = new PaymentProcessor(_clock);
        Network = new PaymentNetwork(_processor);
    }

    /// <summary>The address, such as <c>http://127.0.0.1:40123</c>.</summary>
    public string Url => _server.Urls.Single();

    /// <summary>How long a key is remembered. After that, a request with it is executed again. Default: 24 hours.</summary>
    public TimeSpan KeyLifetime
    {
        get => _processor.KeyLifetime;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            _processor.KeyLifetime = value;
        }
    }

    /// <summary>Whether a repeat of a declined charge gets the same response. Otherwise the card is tried again. Default: true.</summary>
    public bool StoresRefusals
    {
        get => _processor.StoresRefusals;
        set => _processor.StoresRefusals = value;
    }

    /// <summary>Whether a decline has the HTTP status 200 instead of 402. Its <c>status</c> is "failed". Default: false.</summary>
    public bool DeclinesWith200
    {
        get => _processor.DeclinesWith200;
        set => _processor.DeclinesWith200 = value;
    }

    /// <summary>
    /// Whether the refund of a paid charge has the <c>status</c> "pending", as at Stripe while your balance is too low. A repeat of its key
    /// gets "pending" too. The books count the refund at once. Default: false.
    /// </summary>
    public bool RefundsArePending
    {
        get => _processor.RefundsArePending;
        set => _processor.RefundsArePending = value;
    }

    /// <summary>The header that has the idempotency key. A request without it is always executed. Default: "Idempotency-Key".</summary>
    public string KeyHeader
    {
        get;
        set
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(value);
            field = value;
        }
    } = HttpCommand.DefaultKeyHeader;

    /// <summary>Whether a stored response is repeated with the header <c>Idempotent-Replayed: true</c>. Default: true.</summary>
    public bool MarksReplays { get; set; } = true;

    internal PaymentNetwork Network { get; }

    /// <summary>Starts a provider with empty books.</summary>
    public static async Task<TestPaymentProvider> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port: 0));
        var provider = new TestPaymentProvider(builder.Build());
        provider._server.Run(provider.HandleAsync);
        await provider._server.StartAsync().ConfigureAwait(false);
        return provider;
    }

    /// <summary>
    /// Allows a silo to call the provider, and lets keys expire by that silo's clock. Pass it to a test host or a saga lab. If a later
    /// host has an earlier time, the provider's time does not go back.
    /// </summary>
    public void ConfigureSilo(ISiloBuilder silo)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.Services.PostConfigure<OutboundOptions>(outbound => outbound.Allow = [.. outbound.Allow, $"{IPAddress.Loopback}"]);
        silo.Services.AddSingleton<IHostedService>(services => _clock.Follow(services.GetRequiredService<TimeProvider>()));
    }

    /// <summary>Declines the next charges of a reference, with 402 unless <see cref="DeclinesWith200"/> is set.</summary>
    /// <param name="reference">The reference of the charges.</param>
    /// <param name="times">How many. Default: 1.</param>
    /// <param name="code">The error's code. Default: <c>card_declined</c>.</param>
    public void Decline(string reference, int times = 1, string code = "card_declined")
    {
        ArgumentException.ThrowIfNullOrEmpty(reference);
        ArgumentOutOfRangeException.ThrowIfNegative(times);
        ArgumentException.ThrowIfNullOrEmpty(code);
        _processor.Decline(reference, times, code);
    }

    /// <summary>
    /// Answers the next charge of a reference with the <c>status</c> "pending". It moves no money until <see cref="Settle"/>, and a refund
    /// cancels it. A repeat with its key gets "pending" also after that.
    /// </summary>
    /// <example>
    /// <code>
    /// provider.Defer("order-1");
    /// </code>
    /// </example>
    public void Defer(string reference)
    {
        ArgumentException.ThrowIfNullOrEmpty(reference);
        _processor.Defer(reference);
    }

    /// <summary>Decides the oldest pending charge of a reference. The provider sends no webhook: the test signals its saga.</summary>
    /// <param name="reference">The reference of the charge.</param>
    /// <param name="succeeds">Whether the money moves. Otherwise the charge counts as declined.</param>
    /// <exception cref="InvalidOperationException">No charge of the reference is pending.</exception>
    /// <example>
    /// <code>
    /// provider.Settle("order-1", succeeds: true);
    /// </code>
    /// </example>
    public void Settle(string reference, bool succeeds)
    {
        ArgumentException.ThrowIfNullOrEmpty(reference);
        _processor.Settle(reference, succeeds);
    }

    /// <summary>Gives each of the next requests of a reference one fault. Repeats and refunds count as requests.</summary>
    /// <param name="reference">The reference of the charges, and of their refunds.</param>
    /// <param name="faults">The faults, in order. They follow those that are still unused.</param>
    public void Inject(string reference, params PaymentFault[] faults)
    {
        ArgumentException.ThrowIfNullOrEmpty(reference);
        ArgumentNullException.ThrowIfNull(faults);
        Network.Inject(reference, faults);
    }

    /// <summary>Executes the slow and late requests that have been sent, oldest first.</summary>
    /// <returns>Their number.</returns>
    public int Release() => Network.Release();

    /// <summary>Returns what the provider has executed for a reference so far.</summary>
    public PaymentBooks BooksOf(string reference)
    {
        ArgumentException.ThrowIfNullOrEmpty(reference);
        return _processor.BooksOf(reference);
    }

    /// <summary>Stops the provider. Requests that were not released are never executed.</summary>
    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
        await _server.DisposeAsync().ConfigureAwait(false);
    }

    private async Task HandleAsync(HttpContext http)
    {
        var request = await PaymentRequest.ReadAsync(http.Request, KeyHeader).ConfigureAwait(false);
        if (await Network.SendAsync(request).WaitAsync(http.RequestAborted).ConfigureAwait(false) is not { } response)
        {
            http.Abort();
            return;
        }

        http.Response.StatusCode = response.Status;
        http.Response.ContentType = response.ContentType;
        if (response.IsReplay && MarksReplays) http.Response.Headers["Idempotent-Replayed"] = "true";
        await http.Response.WriteAsync(response.Body, http.RequestAborted).ConfigureAwait(false);
    }
}
