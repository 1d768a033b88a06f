using System.Text.Json;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Reads the codes of a response where its request says they are, and compares them with what the step declares.</summary>
internal sealed class ReplyCodes
{
    private readonly HttpCommand _request;
    private readonly IReadOnlyList<string> _listed;
    private readonly bool _isJson;
    private readonly string? _outcome;
    private readonly List<string> _codes;

    /// <param name="request">The request.</param>
    /// <param name="listed">The codes that its step retries or continues on.</param>
    /// <param name="body">The body of the response; null if it is no JSON.</param>
    /// <param name="isSuccess">Whether the status is 2xx.</param>
    internal ReplyCodes(HttpCommand request, IReadOnlyList<string> listed, JsonElement? body, bool isSuccess)
    {
        _request = request;
        _listed = listed;
        _isJson = body is not null;

        // An error can use the same member for the fate of this attempt, which says nothing about earlier ones.
        var hasOutcome = isSuccess && request.DoneCodePath is not null;
        _outcome = hasOutcome ? OutcomeOf(Find(body, request.DoneCodePath!)) : null;

        // Without a path, the member "code" of a success can mean anything.
        var ignoresError = hasOutcome && request.RefusalCodePath is null;
        string?[] codes = [ignoresError ? null : ErrorOf(body, request.RefusalCodePath), _outcome];
        _codes = [.. codes.OfType<string>()];
    }

    /// <summary>The code as the service spells it; null if there is none. Of two, it is the listed one, or else the error's.</summary>
    internal string? Spelled => _codes.Find(_listed.Contains) ?? _codes.FirstOrDefault();

    /// <summary>Whether a code is one of the request's <see cref="HttpCommand.RefusedCodes"/>.</summary>
    internal bool IsRefused => _codes.Exists(_request.RefusedCodes.Contains);

    /// <summary>Returns what the body of a 2xx response says.</summary>
    /// <param name="hasBody">Whether there is a body.</param>
    /// <param name="isDoneStatus">Whether the request lists the status as done.</param>
    internal BodyVerdict Judge(bool hasBody, bool isDoneStatus)
    {
        if (!hasBody && isDoneStatus) return BodyVerdict.Success;

        var hasRefusal = IsRefused || _codes.Exists(_listed.Contains);
        if (_request.DoneCodePath is not null) return JudgeOutcome(hasRefusal);
        if (_request.RefusalCodePath is null) return IsRefused ? BodyVerdict.Refusal : BodyVerdict.Success;
        if (hasRefusal) return BodyVerdict.Refusal;

        // Something is where the service puts its errors, or the saga cannot look there.
        if (!string.IsNullOrEmpty(Spelled)) return BodyVerdict.Unexpected;
        var isUnreadable = hasBody && !_isJson;
        return isUnreadable && !isDoneStatus ? BodyVerdict.Unexpected : BodyVerdict.Success;
    }

    private BodyVerdict JudgeOutcome(bool hasRefusal)
    {
        var hasSuccess = _outcome is not null && _request.DoneCodes.Contains(_outcome);

        // A body that says both proves as little as one that says neither.
        if (hasSuccess == hasRefusal) return BodyVerdict.Unexpected;
        return hasSuccess ? BodyVerdict.Success : BodyVerdict.Refusal;
    }

    private static string? ErrorOf(JsonElement? body, string? path)
    {
        var value = Find(body, path ?? "code");
        if (value.ValueKind == JsonValueKind.String) return value.GetString();
        return value.ValueKind == JsonValueKind.Number && path is not null ? value.GetRawText() : null;
    }

    private static string? OutcomeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };

    private static JsonElement Find(JsonElement? body, string path) => path.Split('.').Aggregate(body ?? default, Placeholder.Find);
}

/// <summary>What the body of a 2xx response says about its request.</summary>
internal enum BodyVerdict
{
    Unknown = 0,
    Success = 1,
    Refusal = 2,

    /// <summary>It is neither a success nor a refusal that the step declares.</summary>
    Unexpected = 3,
}
