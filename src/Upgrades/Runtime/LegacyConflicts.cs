using System.Text.RegularExpressions;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Upgrades;

/// <summary>
/// The guess of 0.4.0: after an attempt in doubt, a conflict is a refusal if its code seems to name a reason. That is wrong for a code such
/// as "invoice-paid". It stays for requests that declare nothing, until <see cref="SagaOptions.GuessRefusals"/> turns it off.
/// </summary>
internal static partial class LegacyConflicts
{
    private const string Warning = "The response was taken for a refusal because of its code, but an earlier attempt may have been "
        + "executed. Check that with the service. Then declare the request's refused codes, and turn off Actors:Sagas:GuessRefusals.";

    internal static bool GuessesRefusal(HttpCommand request, int status, string? code, SagaOptions options)
    {
        if (!options.GuessRefusals) return false;
        if (IsNeverGuessed(request)) return false;

        // Earlier releases of SagaStep refuse with a 422 that has neither a code nor a header.
        if (code is null) return status == 422;
        return Names.ValidateType("code", code) is null && !IsVague(code);
    }

    internal static bool IsNeverGuessed(HttpCommand request)
    {
        if (request.RefusedCodes.Count > 0 || request.RefusalCodePath is not null) return true;
        if (request.DoneCodePath is not null) return true;
        return request.RefusedStatuses.Contains(409) && request.RefusedStatuses.Contains(422);
    }

    internal static bool IsVague(string code) => VagueCode().IsMatch(code);

    /// <summary>Adds the guess to the saga's history and tags.</summary>
    internal static SagaState Note(SagaState saga, string step, int? item, Moment now)
    {
        var tags = saga.Tags.Contains(SagaRules.GuessedTag) ? saga.Tags : saga.Tags.Add(SagaRules.GuessedTag);
        return saga.AddHistory(now, "do", "guessed", step, detail: Warning, item: item) with { Tags = tags };
    }

    [GeneratedRegex(@"\b(abort|again|busy|concurren|conflict|duplicate|error|in-use|later|lock|outstanding|pending|process|request|retry"
        + @"|running|wait|already|keys?\b|yet|(un)?finish|(in)?complet)|\d")]
    private static partial Regex VagueCode();
}
