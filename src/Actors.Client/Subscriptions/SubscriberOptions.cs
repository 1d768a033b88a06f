using Actors.Commands;
using Actors.Contracts;
using Actors.Feed;
using Actors.Sagas;

namespace Actors.Subscriptions;

/// <summary>Options of a subscriber: which events it handles, and what happens if it fails.</summary>
public sealed class SubscriberOptions
{
    private readonly List<(string Kind, string? Type, Type? Data)> _events = [];

    /// <summary>Only events of keys with this prefix. Default: "", all keys.</summary>
    public string KeyPrefix { get; set; } = "";

    /// <summary>
    /// Where a new subscription starts: at a time such as "2026-01-31T12:00:00Z", after the cursor of an event, or "" for the oldest event that is kept.
    /// Default: null, at the start of the host. An existing subscription continues where it was.
    /// </summary>
    public string? From { get; set; }

    /// <summary>
    /// How often an event is tried before it is a dead letter, 1 to 100. Between attempts the delay grows from 1 s to 1 min. Attempts that fail because
    /// Actors is unavailable, or with an <see cref="OutageException"/>, do not count. Default: 10.
    /// </summary>
    public int Attempts { get; set; } = 10;

    /// <summary>
    /// How long one attempt may take, 100 ms to 1 h. A handler that ignores its token has failed 2 s later, and may then run beside its retry.
    /// Default: 1 min.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The maximum number of events that an <see cref="IBatchSubscriber"/> handles together, 1 to 1,000. Default: 100.</summary>
    public int BatchSize { get; set; } = 100;

    /// <summary>
    /// How long an event waits until there are <see cref="BatchSize"/> events for an <see cref="IBatchSubscriber"/>, 0 to 1 h from its commit.
    /// Default: 1 s.
    /// </summary>
    /// <remarks>Waiting events count as lag. The subscription is behind if they wait a minute longer than this.</remarks>
    public TimeSpan BatchWait { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether all events are handled if none are chosen. Default: false, which is refused.</summary>
    internal bool IncludesAll { get; init; }

    private EventSelection Selection
    {
        get
        {
            var kinds = _events.Select(one => one.Kind).Distinct().ToList();
            var groups = kinds.Select(kind => kind.Split('/')[0]).Distinct().ToList();
            return new EventSelection(
                kinds.Count == 1 ? kinds[0] : groups.Count == 1 ? groups[0] : null,
                _events.Exists(one => one.Type is null) ? [] : [.. _events.Select(one => one.Type!).Distinct().Order(StringComparer.Ordinal)],
                KeyPrefix);
        }
    }

    /// <summary>
    /// Handles an event that an entity or a saga emits. <see cref="EventContext.Data"/> is then a <typeparamref name="TEvent"/>.
    /// </summary>
    /// <typeparam name="TEntity">The class of the entity or the saga.</typeparam>
    /// <typeparam name="TEvent">The event's record.</typeparam>
    public SubscriberOptions On<TEntity, TEvent>()
        where TEntity : class
        where TEvent : notnull
    {
        var names = Declarations.NamesOf(typeof(TEvent));
        var isSaga = typeof(TEntity).IsAssignableTo(typeof(SagaDefinition));
        var kind = isSaga ? SagaKeys.Kind(SagaDefinition.NameOf(typeof(TEntity))) : TargetAttribute.KindOf(typeof(TEntity));
        foreach (var name in names) _events.Add((kind, name, typeof(TEvent)));
        return this;
    }

    /// <summary>Handles events by their names. <see cref="EventContext.Data"/> is then JSON.</summary>
    /// <param name="kind">
    /// The kind of record, such as "lock", "role", "entity/stock" or "saga/place-order", or a group such as "entity".
    /// </param>
    /// <param name="types">
    /// The types of events, such as "lock-expired" or "audit". None: all types but <see cref="FeedEvent.PurgedType"/>, which only
    /// arrives if you name it.
    /// </param>
    public SubscriberOptions On(string kind, params IReadOnlyCollection<string> types)
    {
        ArgumentException.ThrowIfNullOrEmpty(kind);
        ArgumentNullException.ThrowIfNull(types);
        if (types.Count == 0) _events.Add((kind, null, null));
        foreach (var type in types) _events.Add((kind, type, null));
        return this;
    }

    /// <summary>Lets a new subscription start at the oldest event that is kept; see <see cref="From"/>.</summary>
    public SubscriberOptions FromOldest()
    {
        From = "";
        return this;
    }

    internal SubscriberSettings ToSettings(string name, bool inBatches)
    {
        var subscription = new OpenSubscription(Selection, From)
        {
            Filters = _events.Count == 0 ? [Selection] : [.. _events.Select(chosen => FilterOf(chosen.Kind, chosen.Type))],
        };
        var batch = inBatches ? new BatchLimits(BatchSize, BatchWait) : null;
        return new(name, subscription, Attempts, Timeout, batch) { SeparatesContexts = true };
    }

    /// <summary>Returns an event under a name that the subscriber has chosen, if it has several.</summary>
    internal FeedEvent Name(FeedEvent received)
    {
        if (received.OtherTypes is null) return received;
        var chosen = _events.Where(one => FilterOf(one.Kind, type: null).IncludesKind(received.Kind)).Select(one => one.Type);
        return received.SelectedBy([.. chosen.OfType<string>()]);
    }

    /// <summary>Whether the subscriber handles an event, and as which type.</summary>
    internal bool TryFind(FeedEvent received, out Type? data)
    {
        var matches = _events.FindAll(chosen => FilterOf(chosen.Kind, chosen.Type).Includes(received));

        // A choice of the event's own kind comes before one of its group.
        data = matches.Find(chosen => chosen.Kind == received.Kind && (chosen.Type ?? received.Type) == received.Type).Data;
        return matches.Count > 0 || (IncludesAll && _events.Count == 0);
    }

    private EventSelection FilterOf(string kind, string? type) => new(kind, type is null ? [] : [type], KeyPrefix);

    private string? ExplainDeclarations()
    {
        var typed = _events.Where(chosen => chosen.Data is not null).Distinct().ToList();
        foreach (var (kind, name, data) in typed.Where(chosen => chosen.Type != WireNames.Of(chosen.Data!)))
        {
            var rival = typed.Find(other => (other.Kind, other.Type) == (kind, name) && other.Data != data).Data;
            if (rival is not null) return $"The events {data!.Name} and {rival.Name} both claim the name '{name}'. Remove a [WasNamed]";
        }

        return typed.SelectMany(chosen => Declarations.ExplainAll(chosen.Data!)).FirstOrDefault();
    }

    internal void Check(string name)
    {
        if (SubscriptionRules.ValidateName(name) is { } wrong) throw new ArgumentException(wrong.Detail);
        if (_events.Count == 0 && !IncludesAll)
        {
            throw new ArgumentException($"The subscriber '{name}' handles no events. Choose them, such as 'options => options.On<Order, OrderConfirmed>()'.");
        }

        if (SubscriptionRules.Validate(Selection) is { } invalid) throw new ArgumentException($"The subscriber '{name}': {invalid.Detail}");
        if (ExplainDeclarations() is { } contradiction) throw new ArgumentException($"The subscriber '{name}': {contradiction}.");
        if (Attempts is < 1 or > 100) throw new ArgumentException($"The subscriber '{name}' has {Attempts} attempts. Use 1 to 100.");
        if (Timeout < TimeSpan.FromMilliseconds(100) || Timeout > TimeSpan.FromHours(1))
        {
            throw new ArgumentException($"The timeout of the subscriber '{name}' is {Timeout}. Use 100 ms to 1 h.");
        }

        if (BatchSize is < 1 or > 1000) throw new ArgumentException($"The subscriber '{name}' has batches of {BatchSize} events. Use 1 to 1,000.");
        if (BatchWait < TimeSpan.Zero || BatchWait > TimeSpan.FromHours(1))
        {
            throw new ArgumentException($"Batches of the subscriber '{name}' wait {BatchWait} for more events. Use 0 to 1 h.");
        }
    }
}
