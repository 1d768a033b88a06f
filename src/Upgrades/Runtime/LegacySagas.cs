using Actors.Contracts;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Continues the sagas that 0.1.0 has started. All other sagas have a <see cref="SagaState.Start"/> of 1 or more.</summary>
internal static class LegacySagas
{
    internal static SagaState Upgrade(SagaState saga, StoredRecord row, DateTimeOffset now)
    {
        if (saga.Start != 0) return saga;
        if (saga.Version == 0) saga = saga with { Version = row.Version };

        // 0.2.0 has begun the current call, with its own request id.
        if (saga.CallSince != default) return saga;

        // 0.1.0 did not store whether a process was executing the saga.
        var mayBeCalling = saga.Status is SagaStatus.Running or SagaStatus.Compensating or SagaStatus.Waiting;
        return saga with
        {
            Start = LegacyStepIds.NoStart,
            CallSince = now,
            Round = mayBeCalling ? saga.Round.WithAllInDoubt() : saga.Round,
            LastError = saga.LastError ?? StateJson.Read<RenamedMembers>(row.State).Trouble,
        };
    }

    /// <summary>Returns the saga's own hash if 0.1.0 started it with this input, or null. 0.1.0 hashed the input as it stored it.</summary>
    internal static string? MatchInput(SagaState? saga, SagaRegistry registry, string id, string input)
    {
        if (saga is not { Start: <= 0 }) return null;

        var blueprint = registry.BlueprintOf(saga) ?? registry.Newest(saga.Definition);
        var sent = Normalize(input);
        if (HashOf(sent) == saga.InputHash) return saga.InputHash;

        var isEdited = HashOf(saga.Input.Text) != saga.InputHash;
        if (isEdited) return null;
        return SagaState.HashOf(sent) == SagaState.HashOf(Normalize(saga.Input.Text)) ? saga.InputHash : null;

        string Normalize(string json)
            => blueprint?.ReadInput(id, json) is { Refusal: null } read ? SecretJson.Reveal(RequestJson.WithoutList(read.Input)) : json;
    }

    private static string HashOf(string input) => LegacyReceipts.HashOf(input).ToString("N");

    private sealed record RenamedMembers(SagaError? Trouble);
}
