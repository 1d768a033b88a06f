using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;

namespace Actors.Upgrades;

/// <summary>
/// A saga of a class without <see cref="SagaState.OwnKeys"/> was started by a release that sent the generated <c>Idempotency-Key</c> behind
/// the class's own. The key of a running saga must not change.
/// </summary>
internal static class LegacyOwnKeys
{
    /// <summary>Whether the request has both keys. Definitions in JSON, and keys in another header, never had.</summary>
    internal static bool AreJoined(StepCall call, SagaCommand command)
        => !call.State.OwnKeys && call.Blueprint is not JsonBlueprint && IdempotencyHeader.IsDefault(command);

    internal static string Join(IEnumerable<string> own, string generated) => string.Join(", ", own.Append(generated));
}
