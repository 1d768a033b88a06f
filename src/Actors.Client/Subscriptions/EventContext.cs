using System.Collections.Immutable;
using System.Text.Json;
using Actors.Calls;
using Actors.Commands;
using Actors.Contracts;
using Actors.Entities;
using Actors.Feed;
using Actors.Records;
using Actors.Security;

namespace Actors.Subscriptions;

/// <summary>An event, and how to act on it exactly once.</summary>
public sealed class EventContext
{
    private const string PurgedReply = "The command was executed, and its reply was purged. Use SendWithoutReplyAsync, or skip the event.";

    private readonly GrainCalls _calls;
    private readonly LoopReporter _loops;
    private readonly DeliveryRefusals _refusals;
    private readonly HashSet<string> _sent = [];

    internal EventContext(
        string subscription, FeedEvent received, object data, long term, GrainCalls calls, LoopReporter loops, DeliveryRefusals refusals)
        => (Subscription, Event, Data, Term, _calls, _loops, _refusals) = (subscription, received, data, term, calls, loops, refusals);

    /// <summary>The subscription's name.</summary>
    public string Subscription { get; }

    /// <summary>The event. Its id is the same each time that it arrives.</summary>
    public FeedEvent Event { get; }

    /// <summary>The context of the request that caused the event. It is also <see cref="ActorsContext.Current"/>.</summary>
    public ActorsContext Context => Event.Context;

    /// <summary>
    /// The event's data: the record that the entity emitted if it was registered with <see cref="SubscriberOptions.On{TEntity, TEvent}"/>, otherwise a
    /// <see cref="JsonElement"/>.
    /// </summary>
    public object Data { get; }

    /// <summary>
    /// A fencing token, higher than that of every earlier process that handled this key. Systems that you write to can reject lower ones.
    /// </summary>
    public long Term { get; }

    /// <summary>
    /// Sends a command, which is executed once however often the event arrives. For each event, you can send one command of each type to the same target.
    /// </summary>
    /// <remarks>
    /// If you act on refusals, await the commands one at a time. If commands run side by side and one refusal escapes, the others are not
    /// stored, even if you have caught them, so the retry can execute their commands.
    /// </remarks>
    /// <typeparam name="TTarget">The class that handles the command, such as an entity.</typeparam>
    /// <typeparam name="TReply">The reply.</typeparam>
    /// <param name="id">The target's id.</param>
    /// <param name="command">The command.</param>
    /// <param name="cancellationToken">Stops waiting. The command may still be executed.</param>
    /// <exception cref="ActorsException">
    /// The command was refused, or its outcome is unknown. If you do not catch it, the event is retried later, and with it the command.
    /// If you catch an entity's refusal, a repeat of the event gets the same refusal.
    /// <see cref="ActorsErrorCode.Purged"/> means that it was executed, and that a purge has removed the reply.
    /// </exception>
    /// <exception cref="InvalidOperationException">The same type of command was already sent to this target for the event.</exception>
    public async Task<TReply> SendAsync<TTarget, TReply>(string id, ICommand<TTarget, TReply> command, CancellationToken cancellationToken = default)
        where TReply : notnull
    {
        var outcome = await SendOnceAsync(id, command, cancellationToken).ConfigureAwait(false);
        if (outcome is CommandOutcome.Applied applied) return StoredJson.Default.Read<TReply>(applied.Reply.Body);

        var refusal = ((CommandOutcome.Refused)outcome).Refusal;
        if (outcome is CommandOutcome.Purged) refusal = refusal with { Detail = PurgedReply };
        throw Failure(refusal, TargetAttribute.KindOf(typeof(TTarget)), id);
    }

    /// <summary>
    /// Sends a command like <see cref="SendAsync{TTarget, TReply}"/>, for callers that do not need the reply. So it also succeeds if the
    /// command was executed for an earlier attempt, and a purge of the target has removed that reply.
    /// </summary>
    /// <inheritdoc cref="SendAsync{TTarget, TReply}"/>
    public Task SendWithoutReplyAsync<TTarget, TReply>(
        string id, ICommand<TTarget, TReply> command, CancellationToken cancellationToken = default)
        where TReply : notnull
        => SendAsync<TTarget>(id, command, cancellationToken);

    /// <summary>Sends a command that has no reply, as <see cref="SendWithoutReplyAsync"/> does.</summary>
    /// <typeparam name="TTarget">The class that handles the command, such as an entity.</typeparam>
    /// <param name="id">The target's id.</param>
    /// <param name="command">The command.</param>
    /// <param name="cancellationToken">Stops waiting. The command may still be executed.</param>
    public async Task SendAsync<TTarget>(string id, ICommand<TTarget> command, CancellationToken cancellationToken = default)
    {
        var outcome = await SendOnceAsync(id, command, cancellationToken).ConfigureAwait(false);
        ThrowUnlessExecuted(outcome, TargetAttribute.KindOf(typeof(TTarget)), id);
    }

    /// <summary>Makes a subscription the cause of what the calling method does, one hop after the event that it handles.</summary>
    internal static void EnterAs(string subscription, CausalChain chain)
        => new CalledBy($"{GrainTypes.Subscription}/{subscription}") { Chain = chain.OfDelivery() }.Enter();

    /// <summary>Sends a command under the event's id and the first of its names.</summary>
    internal static async Task<CommandOutcome> SendAsync(
        GrainCalls calls,
        string subscription,
        FeedEvent received,
        string kind,
        string id,
        ImmutableArray<string> names,
        string body,
        bool isStored,
        CancellationToken cancellationToken)
    {
        var call = DurableCommand.ForEvent(names, body, subscription, received.Id, SubscriptionRules.ReceiptRetention, isStored);
        return await ExecuteAsync(calls, calls.Grain<ICommandGrain>(kind, id), call, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>For callers that do not need the reply, so that a purge of it does not fail them.</summary>
    internal static void ThrowUnlessExecuted(CommandOutcome outcome, string kind, string id)
    {
        if (outcome is CommandOutcome.Applied or CommandOutcome.Purged) return;
        throw Failure(((CommandOutcome.Refused)outcome).Refusal, kind, id);
    }

    private static async Task<CommandOutcome> ExecuteAsync(
        GrainCalls calls, ICommandGrain target, CommandCall call, CancellationToken cancellationToken)
    {
        var sending = calls.InvokeAsync(attempt => target.ExecuteAsync(call, attempt), repeatable: true, cancellationToken);
        return CommandOutcome.Of(await sending.ConfigureAwait(false));
    }

    private static ActorsException Failure(Refusal refusal, string kind, string id) => new(refusal) { RefusedBy = $"{kind}/{id}" };

    private async Task<CommandOutcome> SendOnceAsync<TTarget>(string id, ICommand<TTarget> command, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (Names.Validate("id", id) is { } wrong) throw new ActorsException(wrong);
        var names = Declarations.NamesOf(command.GetType());
        var (kind, name) = (TargetAttribute.KindOf(typeof(TTarget)), names[0]);
        var refusalsBefore = _refusals.Count;
        int sent;
        lock (_sent)
        {
            if (!_sent.Add($"{kind}/{id}/{name}"))
            {
                throw new InvalidOperationException(
                    $"The command '{name}' was already sent to {kind} '{id}' for this event. "
                    + "It would be taken for a repeat. Send one command with all that is to be done.");
            }

            sent = _sent.Count;
        }

        if (Event.Chain.IsProbableLoop) await _loops.ReportAsync(Event, cancellationToken).ConfigureAwait(false);

        // How many commands follow is unknown, so each counts with those before it.
        EnterAs(Subscription, Event.Chain.Widen(sent));
        var body = RequestJson.WriteFor(kind, command);
        var call = DurableCommand.ForEvent(names, body, Subscription, Event.Id, SubscriptionRules.ReceiptRetention, isStored: false);
        var target = _calls.Grain<ICommandGrain>(kind, id);
        var outcome = await ExecuteAsync(_calls, target, call, cancellationToken).ConfigureAwait(false);
        if (outcome is not CommandOutcome.Rejected rejected) return outcome;

        // Another grain would execute the call that stores a refusal.
        var isEntity = kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal);
        var failure = Failure(rejected.Refusal, kind, id);
        if (isEntity) _refusals.Add(new RefusedSend(target, call, failure, refusalsBefore));
        throw failure;
    }
}
