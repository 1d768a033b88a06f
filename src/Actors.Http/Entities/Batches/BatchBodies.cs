using System.Text.Json;
using Actors.Requests;

namespace Actors.Entities.Batches;

/// <summary>Entities to read.</summary>
/// <param name="Items">At most 10,000.</param>
/// <param name="MaxAgeSeconds">How old cached entities may be. Default: 1 for items with 'minVersion', otherwise 0.</param>
internal sealed record ReadBatchBody(IReadOnlyList<ReadItemBody> Items, double? MaxAgeSeconds = null);

/// <summary>An entity to read.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Id">Its id.</param>
/// <param name="MinVersion">A version of it that you have seen. The result is not older.</param>
internal sealed record ReadItemBody(string Type, string Id, long? MinVersion = null);

/// <summary>Commands to execute. Those of one entity are executed in order.</summary>
/// <param name="Items">At most 10,000.</param>
internal sealed record CommandBatchBody(IReadOnlyList<CommandItemBody> Items);

/// <summary>A command to an entity.</summary>
/// <param name="Type">The entity's type.</param>
/// <param name="Id">The entity's id.</param>
/// <param name="Command">The command's name.</param>
/// <param name="Body">The command.</param>
/// <param name="IdempotencyKey">Makes this item safe to repeat, also in another batch or alone. Default: from the batch's header.</param>
/// <param name="IfVersion">The version that the entity must have; 0 if it must not exist.</param>
/// <param name="IfExists">True if the entity must exist. False is no condition: use 'ifVersion' 0 for one that must not exist.</param>
/// <param name="Fence">A fencing token. Older tokens are refused.</param>
internal sealed record CommandItemBody(
    string Type,
    string Id,
    string Command,
    JsonElement Body,
    string? IdempotencyKey = null,
    long? IfVersion = null,
    bool? IfExists = null,
    FenceBody? Fence = null);

/// <summary>A fencing token.</summary>
/// <param name="Token">The token.</param>
/// <param name="Lock">The name of the lock that it belongs to.</param>
internal sealed record FenceBody(long Token, string? Lock = null);

/// <summary>The outcomes of a batch of reads.</summary>
/// <param name="Failed">The number of items that have a problem.</param>
/// <param name="Items">An outcome for each item, in the order of the request.</param>
internal sealed record ReadOutcomesBody(int Failed, IReadOnlyList<ReadOutcomeBody> Items);

/// <summary>The outcome of one read.</summary>
/// <param name="Status">The status that a single request would have got.</param>
/// <param name="Entity">The entity, if the status is 200.</param>
/// <param name="Problem">What went wrong otherwise.</param>
internal sealed record ReadOutcomeBody(int Status, EntityBody? Entity, ProblemBody? Problem);

/// <summary>The outcomes of a batch of commands.</summary>
/// <param name="Failed">The number of items that have a problem.</param>
/// <param name="Items">An outcome for each item, in the order of the request.</param>
internal sealed record CommandOutcomesBody(int Failed, IReadOnlyList<CommandOutcomeBody> Items);

/// <summary>The outcome of one command.</summary>
/// <param name="Status">The status that a single request would have got.</param>
/// <param name="Reply">The reply, with '***' instead of secrets, if the status is 200.</param>
/// <param name="Version">The entity's version after the command.</param>
/// <param name="Replayed">Whether the reply is that of an earlier request.</param>
/// <param name="Problem">What went wrong, if the status is not 200.</param>
/// <param name="IdempotencyKey">With a problem: the key to send with the item when you repeat it. Left out if it has none.</param>
internal sealed record CommandOutcomeBody(
    int Status, JsonText? Reply, long? Version, bool? Replayed, ProblemBody? Problem, string? IdempotencyKey);
