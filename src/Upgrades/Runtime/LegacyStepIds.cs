using System.Text.RegularExpressions;
using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>
/// The request ids of a saga that 0.1.0 has started: "saga/definition/id/step". 0.2.0 sent the same steps as "saga/definition/id/0/step".
/// </summary>
internal static partial class LegacyStepIds
{
    /// <summary>The <see cref="SagaState.Start"/> of a saga whose request ids have none.</summary>
    internal const long NoStart = -1;

    /// <summary>Returns the request id of a step or its undo; null if the saga's ids have the current form.</summary>
    internal static string? Of(SagaState saga, string id, string step, bool undo)
    {
        if (saga.Start != NoStart) return null;
        var request = $"{SagaKeys.Prefix(saga.Definition, id)}/{step}";
        return undo ? $"{request}/undo" : request;
    }

    internal static bool IsLegacy(CommandCall call) => call is { IgnoresBody: true, RequestId: { } id } && EitherForm().IsMatch(id);

    /// <summary>Returns the receipt of a step under either id. Its hash says nothing, because each release hashed other text.</summary>
    internal static async Task<StoredReceipt?> FindReceiptAsync(RecordCell<EntityState> cell, string? requestId)
    {
        if (requestId is null) return null;
        return await cell.FindReceiptAsync(EitherForm().Replace(requestId, "${saga}"))
            ?? await cell.FindReceiptAsync(EitherForm().Replace(requestId, "${saga}0/"));
    }

    // Ids have no '/', and the names of steps begin with a letter.
    [GeneratedRegex("^(?<saga>saga#?/[^/]+/[^/]+/)(?:0/)?(?=[a-z])")]
    private static partial Regex EitherForm();
}
