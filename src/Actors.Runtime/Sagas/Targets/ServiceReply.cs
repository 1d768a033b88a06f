using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Actors.Commands;
using Actors.Outbound;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Decides what a service's response says about a step. docs/sagas-over-http.md has the rules.</summary>
internal sealed partial class ServiceReply(OutboundReply reply, SagaCommand sent, SagaOptions options)
{
    /// <summary>The fact of a refusal in doubt that another attempt cannot resolve.</summary>
    internal const string FinalFact = "final";

    /// <summary>The fact of a refusal after which the saga may neither continue nor compensate.</summary>
    internal const string NeedsOperatorFact = "needsOperator";

    private const int DetailLengthMax = 200;

    // With these, the remedy for a 409 fits into the 500 characters of a saga's error.
    private const int ConflictLengthMax = 100;
    private const int DeclaredCodeLengthMax = 64;

    // A list of sagas puts four levels around a result, and the mark of a secret adds one.
    private static readonly JsonDocumentOptions Storable = new() { MaxDepth = ActorsJson.DepthMax - 5, AllowDuplicateProperties = false };

    /// <summary>A 409 that looks as if the request were in progress may also be a refusal, which would never end.</summary>
    private static readonly TimeSpan ConflictInProgressMax = TimeSpan.FromHours(1);

    private readonly HttpCommand _request = sent.Http!;
    private readonly HttpAttempt _attempt = sent.Attempt!;
    private readonly ReplySecrets _secrets = new(sent, sent.Attempt!.Values, options.Secrets.Values);
    private readonly JsonElement? _json = Parse(reply, sent.Attempt!.ResultUse);

    private bool IsDone => _request.DoneStatuses.Contains(reply.Status)
        || (reply.IsSuccess && reply.Status != 202 && !_request.RefusedStatuses.Contains(reply.Status));

    internal static CommandReply.Refused Refuse(Refusal refusal, TimeSpan? retryAfter) => new(retryAfter is { } delay
        ? refusal.With("retryAfterSeconds", delay.TotalSeconds.ToString(CultureInfo.InvariantCulture))
        : refusal);

    internal CommandReply Read()
    {
        if (reply.IsUnsent) return Refuse(new Refusal(ActorsErrorCode.Unavailable, reply.Text));
        if (reply.IsSuccess && IsDone && _attempt.ResultUse == ResultUse.Discarded) return Done("null");
        if (reply.Fault is OutboundFault.TimedOut or OutboundFault.Disconnected) return ReadInterrupted();
        if (reply.Status == 409 && _attempt.InDoubt && ReadConflict() is { } undecided) return undecided;
        if (IsDone) return ReadResult();
        if (_request.RefusedStatuses.Contains(reply.Status)) return Refused(ActorsErrorCode.CommandRefused);

        return reply.Status switch
        {
            202 or 425 => InProgress(_request.InProgressMax, FinalFact),
            303 when sent.Name != "GET" => ReadSeeOther(),
            408 or 429 or >= 500 => Refuse(Doubt($"http-{reply.Status}", Explain())),
            409 or 422 => Refused(ActorsErrorCode.CommandRefused),
            _ => Refused(HasRefusedCode() ? ActorsErrorCode.CommandRefused : ActorsErrorCode.NotAllowed),
        };
    }

    private CommandReply.Refused ReadInterrupted()
    {
        var code = reply.Fault == OutboundFault.TimedOut ? SagaErrorCodes.Timeout : SagaErrorCodes.CallFailed;
        return Refuse(Doubt(code, $"{_secrets.Scrub(reply.Text, null)} It is unknown whether the command was executed."));
    }

    private CommandReply.Refused ReadSeeOther()
    {
        const string Detail = "The service returned 303, so it may have executed the request. If that means done, add it to doneStatuses.";
        return Refuse(Doubt("http-303", Detail).With(FinalFact, "true"));
    }

    /// <summary>A 409 after an attempt in doubt can mean that this attempt is still in progress. Returns null if it does not.</summary>
    private CommandReply.Refused? ReadConflict()
    {
        var headers = reply.Headers!;
        if (headers.TryGetValues("Actors-Refused", out var values) && values.Contains("true")) return null;
        if (HasRefusedCode() || _request.RefusedStatuses.Contains(409)) return null;
        if (options.FinalConflictHosts.Contains(new Uri(sent.Key).IdnHost, StringComparer.OrdinalIgnoreCase)) return null;
        if (headers.NonValidated.Contains("Retry-After") || InProgressWords().IsMatch(Wording()))
        {
            return InProgress(_request.InProgressMax ?? ConflictInProgressMax, NeedsOperatorFact);
        }

        var namesReason = _request.RefusedCodes.Count == 0 && Code() is { } code && !VagueCode().IsMatch(code);
        if (namesReason || IsDone) return null;

        var remedy = "An earlier attempt may have been executed, so the call is retried until no attempts are left. "
            + $"If this 409 means that none was or will be, declare {DeclareConflict()} add the host to Actors:Sagas:FinalConflictHosts.";
        var reason = Code() is { } own && VagueCode().IsMatch(own) ? own : "http-409";
        return Refuse(Doubt(reason, $"{Explain(ConflictLengthMax)} {remedy}"));
    }

    /// <summary>The narrowest declaration that makes this response final. A running saga keeps its definition in JSON.</summary>
    private string DeclareConflict()
    {
        var code = Member("code");
        var isDeclarable = code is { Length: > 0 and <= DeclaredCodeLengthMax }
            && code.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.')
            && _secrets.Scrub(code, _json) == code;
        var (name, value) = isDeclarable ? ("Codes", $"\"{code}\"") : ("Statuses", "409");
        return _attempt.IsFromJson
            ? $"\"refused{name}\": [{value}] in a new version. For sagas that have started,"
            : $"Refused{name} = [{value}] in the step's HttpCommand, or";
    }

    /// <summary>The texts of the body, one a line. Services put their message into any member, at any depth.</summary>
    private string Wording() => Code() is null ? reply.Text : string.Join('\n', TextsOf(_json!.Value));

    private static IEnumerable<string> TextsOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().SelectMany(TextsOf),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(TextsOf),
        JsonValueKind.String => [json.GetString()!],
        _ => [],
    };

    // A flag speaks by its name. The names of other members can quote the request, such as "idempotencyKey".
    private static IEnumerable<string> TextsOf(JsonProperty member)
        => member.Value.ValueKind == JsonValueKind.True ? [member.Name] : TextsOf(member.Value);

    private CommandReply.Refused InProgress(TimeSpan? limit, string factWhenOver)
    {
        var detail = $"The service returned {reply.Status}: it still works on the request.";
        var left = limit - _attempt.InProgressFor;
        if (left <= TimeSpan.Zero)
        {
            return Refuse(Doubt(SagaErrorCodes.InProgressExpired, $"{detail} The limit of {limit} has passed.").With(factWhenOver, "true"));
        }

        return Refuse(Doubt(SagaErrorCodes.UnderWay, detail), reply.RetryAfter > left ? left : reply.RetryAfter);
    }

    private CommandReply ReadResult()
    {
        if (_json is { } json) return Done(_secrets.Mark(json));

        var isEmpty = reply.Text.Length == 0;
        var isBroken = reply.Fault != OutboundFault.None || (reply.IsJson && reply.Status != 204);
        var wouldMislead = _attempt.ResultUse switch
        {
            ResultUse.Members => isBroken || !isEmpty,
            ResultUse.Whole => isBroken,
            _ => false,
        };
        if (!wouldMislead) return Done(isEmpty ? "null" : _secrets.Mark(JsonSerializer.SerializeToElement(reply.Text, ActorsJson.Options)));

        var detail = $"A later step needs the response, which is not valid JSON of at most 1 MiB and {Storable.MaxDepth} levels. "
            + $"Retry the saga, or mark the step as done with its result. The service returned {reply.Status}.";
        return Refuse(Doubt(SagaErrorCodes.UnreadableReply, detail).With(NeedsOperatorFact, "true"));
    }

    private static CommandReply.Done Done(string json) => new(json, Version: 0, Replayed: false);

    private static Refusal Doubt(string code, string detail) => new(ActorsErrorCode.OutcomeUnknown, detail) { Reason = code };

    private CommandReply.Refused Refuse(Refusal refusal) => Refuse(refusal, reply.RetryAfter);

    private CommandReply.Refused Refused(ActorsErrorCode kind)
        => Refuse(new Refusal(kind, Explain()) { Reason = Code() ?? $"http-{reply.Status}" });

    private string Explain(int lengthMax = DetailLengthMax)
    {
        var hasUnlocatedSecrets = _json is null && reply.Text.Length > 0 && _request.SecretResults.Count > 0;
        var text = hasUnlocatedSecrets ? SecretJson.Hidden : _secrets.Scrub(Member("detail") ?? reply.Text, _json);
        return $"The service returned {reply.Status}. {OutboundReply.Shorten(text, lengthMax)}".TrimEnd();
    }

    private bool HasRefusedCode() => Member("code") is { } code && _request.RefusedCodes.Contains(code);

    private string? Code()
    {
        if (Member("code") is not { } code || Names.ValidateType("code", code) is not null) return null;

        return _secrets.Scrub(code, _json) == code ? code : null;
    }

    /// <summary>A member of a problem document (RFC 9457).</summary>
    private string? Member(string name)
    {
        if (_json is not { ValueKind: JsonValueKind.Object } problem || !problem.TryGetProperty(name, out var value)) return null;

        return value.ValueKind == JsonValueKind.String ? value.GetString() : null;
    }

    /// <summary>Returns the body if it is JSON that every reader of the saga accepts, and that does not imitate a secret.</summary>
    private static JsonElement? Parse(OutboundReply reply, ResultUse use)
    {
        // An invalid byte damages one string, and an undo may need another.
        var isUsable = reply.Fault == OutboundFault.None || (reply.Fault == OutboundFault.Undecodable && use <= ResultUse.Stored);
        if (reply.Status == 0 || !isUsable || reply.Text.Length == 0) return null;
        try
        {
            // Writing refuses half a surrogate pair.
            var json = JsonSerializer.SerializeToElement(JsonElement.Parse(reply.Text, Storable), ActorsJson.Options);
            return ReplySecrets.HasMark(json) ? null : json;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    [GeneratedRegex(
        "idempoten|in.?progress|in.?flight|is.outstanding|under.?way|ongoing|being.processed|(still|already|currently).(process|run|work)"
        + "|^(pending|processing|running)$",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex InProgressWords();

    [GeneratedRegex(@"\b(abort|again|busy|concurren|conflict|duplicate|error|in-use|later|lock|outstanding|pending|process|request|retry"
        + @"|running|wait|already|keys?\b|yet|(un)?finish|(in)?complet)|\d")]
    private static partial Regex VagueCode();
}
