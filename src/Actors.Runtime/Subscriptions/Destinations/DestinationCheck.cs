using Actors.Commands;
using Actors.Feed;
using Actors.Outbound;
using Actors.Sagas.Definitions;
using Actors.Upgrades;

namespace Actors.Subscriptions;

/// <summary>Finds out when a subscription is created what would otherwise fail with every event.</summary>
internal sealed class DestinationCheck(
    OutboundCaller caller, SigningKeys keys, ICommandTargets targets, SagaCatalog sagas, ClusterRelease release)
{
    /// <summary>Returns why a silo of an earlier release would lose events of a subscription with a destination, or null.</summary>
    /// <param name="command">The new definition.</param>
    /// <param name="current">The subscription, if it exists.</param>
    internal Refusal? CheckRelease(OpenSubscription command, SubscriptionState? current)
    {
        if (command.To is null) return null;
        if (command.Events.NamesPurges && !release.Supports(ClusterFeature.PurgeEvents))
        {
            return Defer($"The type '{FeedEvent.PurgedType}' needs release 0.5.0");
        }

        var isChange = current is { To: not null } && !SubscriptionMachine.IsUnchanged(current, command);
        return isChange && !release.Supports(ClusterFeature.SubscriptionChanges) ? Defer("A change needs release 0.3.0") : null;

        static Refusal Defer(string need) => new(
            ActorsErrorCode.Unavailable, $"{need} on every silo. Nothing was changed. Try again when all are upgraded and have started.");
    }

    /// <summary>Returns why nothing could be delivered, or null. The destination has passed <see cref="SubscriptionRules"/>.</summary>
    internal async Task<Refusal?> CheckAsync(Destination to, CancellationToken cancellationToken) => to switch
    {
        { Headers.Count: > 0 } or { ConcurrencyMax: not null } when !release.Supports(ClusterFeature.WebhookOptions) => new Refusal(
            ActorsErrorCode.Unavailable,
            "'headers' and 'concurrencyMax' need release 0.3.0 on every silo. Try again when all silos are upgraded and have started."),
        { Command: { } command } => targets.Check(command.Type, command.Name, command.Body),
        { Saga: { } definition } => await CheckAsync(definition, to.Signal, cancellationToken).ConfigureAwait(false),
        { Webhook: { } url } => keys.Missing ?? await caller.CheckAsync(new Uri(url), cancellationToken).ConfigureAwait(false),
        _ => null,
    };

    /// <summary>None beside silos of 0.2.0, which would sign without it.</summary>
    internal string? NewKeySalt() => release.Supports(ClusterFeature.WebhookOptions) ? Guid.NewGuid().ToString("N") : null;

    /// <summary>The key with which the webhook of a subscription verifies requests.</summary>
    internal string KeyOf(SubscriptionDescription subscription)
        => keys.Show(WebhookSender.ReceiverOf(subscription.Name, subscription.Configuration?.KeySalt));

    /// <summary>Marks the secrets in the body of a command, so that they are stored encrypted and shown hidden.</summary>
    internal Destination? MarkSecrets(Destination? to) => to?.Command is { Body: { } body } command
        ? to with { Command = command with { Body = targets.MarkSecrets(command.Type, command.Name, body) } }
        : to;

    /// <summary>Describes a subscription, also one whose command was stored before its members were secret.</summary>
    internal SubscriptionDescription Describe(string name, SubscriptionState state)
        => SubscriptionDescriptions.Of(name, state) with { To = MarkSecrets(state.To) };

    private async Task<Refusal?> CheckAsync(string definition, string? signal, CancellationToken cancellationToken)
    {
        if (await sagas.NewestAsync(definition, cancellationToken).ConfigureAwait(false) is not { } newest) return sagas.RefuseUnknown(definition);
        return signal is null ? null : newest.ValidateSignal(signal);
    }
}
