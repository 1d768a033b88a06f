using System.Collections.Concurrent;
using System.Net;
using Actors.Manual.Tests.Entities;
using Actors.Subscriptions;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Events;

/// <summary>The examples of "Retries and outages" in docs/subscriptions.md.</summary>
[SecondTier]
public sealed class FailedEventTests
{
    [Fact]
    public async Task An_outage_uses_no_attempt_and_a_dead_letter_holds_its_key_until_it_is_retried_or_skipped()
    {
        var mail = new MailService();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>(), silo => silo.Services
            .AddSingleton<IMailService>(mail)
            .AddSubscriber<PaymentMailer>("mail-payments", options => options.On<Wallet, Paid>().FromOldest().Attempts = 1));
        var actors = host.Client;
        mail.FailOnce["ada"] = HttpStatusCode.BadRequest;
        mail.FailOnce["bob"] = HttpStatusCode.BadRequest;
        mail.FailOnce["eve"] = HttpStatusCode.ServiceUnavailable;

        await Task.WhenAll(PayTwiceAsync(actors, "ada"), PayTwiceAsync(actors, "bob"), PayTwiceAsync(actors, "eve"));
        await host.SettleAsync();

        var subscription = await actors.Subscriptions.DescribeAsync("mail-payments");
        var deadLetters = subscription!.Failed.Where(failed => failed.RetryAt is null).ToDictionary(failed => failed.Key);

        Assert.Equal(["ada", "bob"], deadLetters.Keys.Order());
        Assert.Equal(["eve: You have paid 10 cents.", "eve: You have paid 20 cents."], mail.Sent);
        mail.Sent.Clear();

        // Ada's address has been corrected, so deliver her event again.
        var retry = new ActOnSubscription { Verb = SubscriptionVerb.Retry, EventId = deadLetters["ada"].Id };
        await actors.Subscriptions.ActAsync("mail-payments", retry);

        // Give up Bob's event, and continue with his later events.
        var skip = new ActOnSubscription { Verb = SubscriptionVerb.Skip, EventId = deadLetters["bob"].Id };
        await actors.Subscriptions.ActAsync("mail-payments", skip);

        await host.SettleAsync();
        Assert.Equal(
            ["ada: You have paid 10 cents.", "ada: You have paid 20 cents.", "bob: You have paid 20 cents."],
            mail.Sent.OrderBy(text => text.Split(':')[0]));
    }

    private static async Task PayTwiceAsync(ActorsClient actors, string id)
    {
        var wallet = actors.Entities.Get<Wallet>(id);
        await wallet.ExecuteAsync(new Deposit(500));
        await wallet.ExecuteAsync(new Pay("bakery", 10));
        await wallet.ExecuteAsync(new Pay("bakery", 20));
    }

    private sealed class MailService : IMailService
    {
        internal ConcurrentDictionary<string, HttpStatusCode> FailOnce { get; } = new();

        internal ConcurrentQueue<string> Sent { get; } = new();

        public Task SendAsync(string customer, string text, CancellationToken cancellationToken)
        {
            if (FailOnce.TryRemove(customer, out var status)) throw new HttpRequestException("Not sent.", inner: null, status);

            Sent.Enqueue($"{customer}: {text}");
            return Task.CompletedTask;
        }
    }
}
