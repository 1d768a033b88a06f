using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;

namespace Actors.Security;

/// <summary>
/// A built-in entity: the public keys of a service, whose name is the id. With them, other services check the tokens that it signs. The HTTP API reaches it through
/// /v1/services only.
/// </summary>
[Entity(TypeName, Shared = true)]
internal sealed class ServiceKeys : Entity<ServiceKeysState>, IHandle<ServiceKeys.Publish, ServiceKey>, IHandle<ServiceKeys.Withdraw, bool>
{
    /// <summary>The entity type.</summary>
    public const string TypeName = "service-keys";

    /// <summary>The maximum number of keys of a service.</summary>
    public const int KeysMax = 500;

    /// <summary>Publishes a key, or one that was published before for a new time.</summary>
    public HandlerResult<ServiceKey> Handle(Publish command)
    {
        ArgumentNullException.ThrowIfNull(command);
        var others = Others(command.Id);
        if (others.Count == KeysMax) return Refuse("too-many-keys", $"The service already has {KeysMax} keys. Delete some, or publish keys for a shorter time.");
        var key = new ServiceKey(command.Id, command.PublicKey, Now + command.Lifetime);
        return Keep([.. others, key], key).Emit(new Published(command.Id));
    }

    /// <summary>Deletes a key. The reply is whether there was one.</summary>
    public HandlerResult<bool> Handle(Withdraw command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (State.Keys.All(key => key.Id != command.Id)) return Reply(false);
        var others = Others(command.Id);
        return (others.Count == 0 ? Remove(true) : Keep([.. others], true)).Emit(new Withdrawn(command.Id));
    }

    private List<ServiceKey> Others(string id) => [.. State.Keys.Where(key => key.Id != id && key.ExpiresAt > Now)];

    /// <summary>The entity lives as long as its last key.</summary>
    private HandlerResult<TReply> Keep<TReply>(ImmutableArray<ServiceKey> keys, TReply reply)
        where TReply : notnull
        => Update(new ServiceKeysState { Keys = keys }, reply).ExpiringIn(keys.Max(key => key.ExpiresAt) - Now + EntityRules.TtlMin);

    /// <summary>Publishes a key.</summary>
    /// <param name="Id">Its id, which tokens name as "kid".</param>
    /// <param name="PublicKey">The key in PEM.</param>
    /// <param name="Lifetime">How long tokens can be signed with it.</param>
    public sealed record Publish(string Id, string PublicKey, TimeSpan Lifetime) : ICommand<ServiceKeys, ServiceKey>;

    /// <summary>Deletes a key.</summary>
    /// <param name="Id">Its id.</param>
    public sealed record Withdraw(string Id) : ICommand<ServiceKeys, bool>;

    /// <summary>The event "published".</summary>
    /// <param name="Id">The id of the key.</param>
    public sealed record Published(string Id);

    /// <summary>The event "withdrawn".</summary>
    /// <param name="Id">The id of the key.</param>
    public sealed record Withdrawn(string Id);
}

/// <summary>What is stored for each service.</summary>
internal sealed record ServiceKeysState
{
    /// <summary>Its keys. Some may have ended.</summary>
    public ImmutableArray<ServiceKey> Keys { get; init; } = [];
}

/// <summary>A public key of a service.</summary>
/// <param name="Id">Its id, which tokens name as "kid".</param>
/// <param name="PublicKey">The key in PEM.</param>
/// <param name="ExpiresAt">When it ends.</param>
internal sealed record ServiceKey(string Id, string PublicKey, DateTimeOffset ExpiresAt);
