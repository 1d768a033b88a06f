using System.Globalization;
using System.Text.Json;
using Actors.Commands;
using Actors.Outbound;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Decides what a service's response says about a step. responses.md beside this file has the rules.</summary>
internal sealed class ServiceReply(OutboundReply reply, SagaCommand sent, SagaOptions options)
{
    /// <summary>The key in a refusal's facts that makes the outcome <see cref="FailureKind.Undecidable"/>, so it is not retried.</summary>
    internal const string FinalFact = "final";

    /// <summary>The fact of a refusal after which the saga may neither continue nor compensate.</summary>
    internal const string NeedsOperatorFact = "needsOperator";

    /// <summary>The fact of a response that the service has first given to another saga.</summary>
    internal const string ReplayFact = "replay";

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

    private ReplyCodes Codes => field ??= new ReplyCodes(_request, _attempt.ListedCodes, _json, reply.IsSuccess);

    private bool IsInterrupted => reply.Fault is OutboundFault.TimedOut or OutboundFault.Disconnected;

    private bool HasDoneStatus
    {
        get
        {
            if (_request.DoneStatuses.Contains(reply.Status)) return true;
            return reply.IsSuccess && reply.Status != 202 && !_request.RefusedStatuses.Contains(reply.Status);
        }
    }

    /// <summary>Some services refuse with 200. The body of any other status cannot contradict that status.</summary>
    private BodyVerdict Verdict
    {
        get
        {
            if (!reply.IsSuccess) return BodyVerdict.Success;
            var hasBody = reply.Fault != OutboundFault.None || !string.IsNullOrWhiteSpace(reply.Text);
            return Codes.Judge(hasBody, isDoneStatus: _request.DoneStatuses.Contains(reply.Status));
        }
    }

    private bool IsDone => HasDoneStatus && Verdict == BodyVerdict.Success;

    private bool IsRefusedByService => HasFlag("Actors-Refused") || Codes.IsRefused;

    /// <summary>Whether a conflict says that the service still works on the request.</summary>
    private bool IsInProgress
    {
        get
        {
            if (reply.Headers!.NonValidated.Contains("Retry-After")) return true;

            // The wording is only needed where the conflict would otherwise count as done, or as the refusal of a first attempt.
            var staysInDoubt = _attempt.InDoubt && !IsDone;
            if (staysInDoubt) return false;
            return ReplyWording.SaysInProgress(reply.Text, Code() is null ? null : _json);
        }
    }

    /// <summary>Whether the service complains about a key that it can have seen before.</summary>
    private bool IsAboutKey
    {
        get
        {
            if (reply.Status is not (400 or 409 or 422) || IsDone || IsRefusedByService) return false;
            return (_attempt.InDoubt || _attempt.HasStableKey) && ReplyWording.NamesKey(reply.Text, _json);
        }
    }

    private bool IsReplayOfOtherSaga
        => _attempt is { InDoubt: false, HasStableKey: true, CanBeUndone: true } && HasFlag("Idempotent-Replayed");

    internal static CommandReply.Refused Refuse(Refusal refusal, TimeSpan? retryAfter) => new(retryAfter is { } delay
        ? refusal.With("retryAfterSeconds", delay.TotalSeconds.ToString(CultureInfo.InvariantCulture))
        : refusal);

    internal CommandReply Read()
    {
        if (reply.IsUnsent) return Refuse(new Refusal(ActorsErrorCode.Unavailable, reply.Text));
        var readsCodes = _request.RefusalCodePath is not null || _request.DoneCodePath is not null;
        var readsUsualCode = _request.RefusedCodes.Count > 0;
        var needsOnlyStatus = _attempt.ResultUse == ResultUse.Discarded && !readsCodes && !readsUsualCode;
        if (reply.IsSuccess && IsDone && needsOnlyStatus) return Done("null");
        if (IsInterrupted) return ReadInterrupted();
        if (reply.Status != 409 && IsAboutKey) return ReadReusedKey();
        var mayConflictWithItself = reply.Status is 409 or 422 && (_attempt.InDoubt || IsAboutKey);
        if (mayConflictWithItself && ReadConflict() is { } conflict) return conflict;
        if (IsDone) return IsReplayOfOtherSaga ? ReadReplay() : ReadResult();
        if (HasDoneStatus && Verdict == BodyVerdict.Unexpected) return ReadUnexpected();
        if (_request.RefusedStatuses.Contains(reply.Status)) return Refused(ActorsErrorCode.CommandRefused);

        return reply.Status switch
        {
            202 when Verdict == BodyVerdict.Refusal => Refused(ActorsErrorCode.CommandRefused),
            202 or 425 => InProgress(_request.InProgressMax, FinalFact),
            303 when sent.Name != "GET" => ReadSeeOther(),
            408 or 429 or >= 500 => Refuse(Doubt($"http-{reply.Status}", Explain())),
            409 or 422 => Refused(ActorsErrorCode.CommandRefused),

            // A decline refuses this attempt. Only a declaration can say that it also rules out an earlier one.
            402 when !_attempt.InDoubt => Refused(ActorsErrorCode.CommandRefused),
            _ => Refused(Codes.IsRefused ? ActorsErrorCode.CommandRefused : ActorsErrorCode.NotAllowed),
        };
    }

    private CommandReply.Refused ReadInterrupted()
    {
        var code = reply.Fault == OutboundFault.TimedOut ? SagaErrorCodes.Timeout : SagaErrorCodes.CallFailed;
        return Refuse(Doubt(code, $"{_secrets.Scrub(reply.Text, null)} It is unknown whether the command was executed."));
    }

    /// <summary>The request is repeated, because the body may be that of a maintenance page, or of a state that passes.</summary>
    private CommandReply.Refused ReadUnexpected()
    {
        var (done, refused) = _attempt.IsFromJson ? ("doneCodes", "refusedCodes") : ("DoneCodes", "RefusedCodes");
        var found = Code() is { } code ? $"The response with the code '{code}'" : "The response";
        var detail = $"{found} is not clearly a declared success or a declared refusal, so the request may have been executed. "
            + $"Declare the service's codes in {done} and {refused}. {Explain()}";
        return Refuse(Doubt(SagaErrorCodes.UnexpectedReply, detail));
    }

    private CommandReply.Refused ReadSeeOther()
    {
        const string Detail = "The service returned 303, so it may have executed the request. If that means done, add it to doneStatuses.";
        return Refuse(Doubt("http-303", Detail).With(FinalFact, "true"));
    }

    /// <summary>A conflict after an attempt in doubt can be one with that attempt. Returns null if the status decides.</summary>
    private CommandReply.Refused? ReadConflict()
    {
        if (IsRefusedByService || _request.RefusedStatuses.Contains(reply.Status)) return null;
        if (options.FinalConflictHosts.Contains(new Uri(sent.Key).IdnHost, StringComparer.OrdinalIgnoreCase)) return null;
        if (IsInProgress) return InProgress(_request.InProgressMax ?? ConflictInProgressMax, NeedsOperatorFact);
        if (IsDone || !_attempt.InDoubt) return null;

        var remedy = "An earlier attempt may have been executed, so the call is retried until no attempts are left. "
            + $"If this {reply.Status} means that none was or will be, declare {DeclareConflict()} "
            + "add the host to Actors:Sagas:FinalConflictHosts.";
        return Refuse(Doubt($"http-{reply.Status}", $"{Explain(ConflictLengthMax)} {remedy}"));
    }

    /// <summary>The service has the key from another request, which it may have executed.</summary>
    private CommandReply.Refused ReadReusedKey()
    {
        const string Remedy = "It seems to have this key from a request with another body. "
            + "If it has executed that one, use 'mark-done'. If not, use 'retry' with notExecuted. "
            + "If the saga compensates, undo an executed step by hand first.";
        return Refuse(Doubt(SagaErrorCodes.RequestChanged, $"{Explain()} {Remedy}").With(NeedsOperatorFact, "true"));
    }

    /// <summary>An earlier saga has done the step. If it has undone it too, the response does not say so.</summary>
    private CommandReply.Refused ReadReplay()
    {
        const string Detail = "The service has answered this key before, for a saga that a restore has lost or for another one. "
            + "That saga may have undone the step. If the step stands and is this saga's, use 'mark-done' with its result. "
            + "'cancel' undoes only the earlier steps.";
        return Refuse(Doubt(SagaErrorCodes.KeyTaken, Detail).With(ReplayFact, "true"));
    }

    /// <summary>The narrowest declaration that makes this response final. A running saga keeps its definition in JSON.</summary>
    private string DeclareConflict()
    {
        var code = Codes.Spelled;
        var isDeclarable = code is { Length: > 0 and <= DeclaredCodeLengthMax }
            && code.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.')
            && _secrets.Scrub(code, _json) == code;
        var (name, value) = isDeclarable ? ("Codes", $"\"{code}\"") : ("Statuses", $"{reply.Status}");
        return _attempt.IsFromJson
            ? $"\"refused{name}\": [{value}] in a new version. For sagas that have started,"
            : $"Refused{name} = [{value}] in the step's HttpCommand, or";
    }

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

    private CommandReply.Refused Refused(ActorsErrorCode kind) => Refuse(RefusalOf(kind));

    private Refusal RefusalOf(ActorsErrorCode kind) => new(kind, Explain()) { Reason = Code() ?? $"http-{reply.Status}" };

    private string Explain(int lengthMax = DetailLengthMax)
    {
        var hasUnlocatedSecrets = _json is null && reply.Text.Length > 0 && _request.SecretResults.Count > 0;
        var text = hasUnlocatedSecrets ? SecretJson.Hidden : _secrets.Scrub(Member("detail") ?? reply.Text, _json);
        return $"The service returned {reply.Status}. {OutboundReply.Shorten(text, lengthMax)}".TrimEnd();
    }

    private bool HasFlag(string header) => reply.Headers!.TryGetValues(header, out var values) && values.Contains("true");

    /// <summary>The code that the saga gets. A step that lists "http-402" must not get a spelling that it has not asked for.</summary>
    private string? Code()
    {
        if (Codes.Spelled is not { } code || !RefusalCodes.IsOfService(code)) return null;
        var hasPath = _request.RefusalCodePath is not null || (reply.IsSuccess && _request.DoneCodePath is not null);
        var isDeclared = hasPath || _attempt.ListedCodes.Contains(code);
        if (!isDeclared && Names.ValidateType("code", code) is not null) return null;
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
}
