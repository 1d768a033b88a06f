using Actors.Commands;
using Actors.Outbound;
using Actors.Sagas.Definitions;

namespace Actors.Subscriptions;

/// <summary>Finds out when a subscription is created what would otherwise fail with every event.</summary>
internal sealed class DestinationCheck(OutboundCaller caller, SigningKeys keys, ICommandTargets targets, SagaCatalog sagas)
{
    /// <summary>Returns why nothing could be delivered, or null. The destination has passed <see cref="SubscriptionRules"/>.</summary>
    internal async Task<Refusal?> CheckAsync(Destination to, CancellationToken cancellationToken) => to switch
    {
        { Command: { } command } => targets.Check(command.Type, command.Name, command.Body),
        { Saga: { } definition } => await CheckAsync(definition, to.Signal, cancellationToken).ConfigureAwait(false),
        { Webhook: { } url } => keys.Missing ?? await caller.CheckAsync(new Uri(url), cancellationToken).ConfigureAwait(false),
        _ => null,
    };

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
