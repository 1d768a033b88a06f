using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;
using Actors.Sagas;

namespace Actors.Cli.Nouns;

/// <summary>
/// <c>actors saga retry-all</c> and <c>cancel-all</c>: list the sagas that match, and act on each in the version that was listed. The
/// API's action on many sagas only counts them, and after a lost reply it would not count those that it has already changed.
/// </summary>
internal sealed class ManySagasCommand
{
    private const string Columns = "definition id step error doubt=inDoubt outcome detail";
    private const string Skipped = "skipped";
    private const int PageSize = 100;
    private const int Parallelism = 16;

    private readonly GlobalOptions _global;
    private readonly SagaVerb _verb;
    private readonly List<(Part Part, Option<string?> Option)> _filters = [.. Catalog.SagaFilters.Select(WithOption)];
    private readonly Option<bool> _retrying = new("--retrying") { Description = "Sagas that wait for an attempt, instead of stuck ones." };
    private readonly Option<bool> _afterRefusal = new("--after-refusal")
    {
        Description = "Like --retrying, but also sagas that wait after a refusal. That uses one of their attempts.",
    };

    private readonly Option<string?> _notExecuted = new("--not-executed")
    {
        Description = "Confirms that the calls of this step were not executed. Needs --definition, --step and --code doubt-expired.",
    };

    private readonly Option<string?> _status = VerbCommand.ToOption(new(Place.Query, "status", "Only sagas with this status.")
    {
        Words = ["running", "waiting", "stuck", "paused"],
        Required = true,
    });

    private readonly Option<bool> _all = new("--all") { Description = "Allows the command without a filter." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Lists the sagas, and changes none." };
    private readonly Option<string?> _reason = new("--reason") { Description = "Why, for the history." };

    private readonly AsOfOption _asOf = new();
    private readonly SortedDictionary<BulkSkip, int> _skipped = [];
    private int _matches;
    private int _changed;

    private ManySagasCommand(GlobalOptions global, SagaVerb verb) => (_global, _verb) = (global, verb);

    private bool Retries => _verb == SagaVerb.Retry;

    /// <summary>The outcome of a saga that was changed.</summary>
    private string Done => Retries ? "retried" : "cancelled";

    internal static Command RetryAll(GlobalOptions global)
    {
        var itself = new ManySagasCommand(global, SagaVerb.Retry);
        Option[] own = [itself._retrying, itself._afterRefusal, itself._notExecuted];
        return itself.Create("Retries all stuck sagas that match, and prints the outcome of each.", own);
    }

    internal static Command CancelAll(GlobalOptions global)
    {
        var itself = new ManySagasCommand(global, SagaVerb.Cancel);
        return itself.Create("Cancels all sagas that match, and prints the outcome of each.", itself._status);
    }

    private Command Create(string description, params Option[] own)
    {
        var command = new Command($"{WireNames.Of(_verb)}-all", description);
        Option[] options = [.. _filters.Select(pair => pair.Option), .. own, _all, _dryRun, _asOf.Option, _reason];
        Array.ForEach(options, command.Options.Add);
        command.SetAction(RunAsync);
        return command;
    }

    private static (Part, Option<string?>) WithOption(Part part) => (part, VerbCommand.ToOption(part));

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var list = Filter(parsed, new ApiRequest(HttpMethod.Get, "/sagas")).With("limit", $"{PageSize}");
        var api = _global.Client(parsed);
        var isDry = parsed.GetValue(_dryRun);
        if (_global.Curl(parsed) && !isDry)
        {
            var body = BodyOf(parsed);
            if (parsed.GetValue(_afterRefusal)) body["afterRefusal"] = true;
            throw new PrintedException(Filter(parsed, new ApiRequest(HttpMethod.Post, $"/sagas/actions/{WireNames.Of(_verb)}", body))
                .With("asOf", parsed.GetValue(_asOf.Option))
                .ToCurl(api.Url, CallerToken.FromEnvironment()));
        }

        // With --curl, the first request is printed, and that must be the list.
        var stuck = new ApiRequest(HttpMethod.Get, "/sagas/count")
            .With("definition", FilterOf(parsed, "definition")).With("prefix", FilterOf(parsed, "prefix")).With("status", "stuck");
        var asOf = _global.Curl(parsed)
            ? parsed.GetValue(_asOf.Option)
            : await _asOf.ReadAsync(parsed, api, stuck, cancellationToken).ConfigureAwait(false);
        try
        {
            await VisitAsync(parsed, api, list.With("asOf", asOf), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is ApiException or OperationCanceledException && _matches > 0)
        {
            Messages.Write($"Stopped early. Sagas that were {Done}: {_changed}. Repeat the command for the others.");
            throw;
        }

        foreach (var (skip, count) in _skipped) Messages.Write($"Skipped as {WireNames.Of(skip)}: {count}. {AdviceFor(skip)}");
        var changed = Retries ? $"Retried: {_changed}." : $"Cancelled: {_changed}.";
        Messages.Write($"Sagas that match: {_matches}. {(isDry ? $"None was {Done}. {AsOfOption.Advise(asOf)}" : changed)}");
        return isDry || _changed == _matches ? ExitCodes.Done : ExitCodes.Conflict;
    }

    private ApiRequest Filter(ParseResult parsed, ApiRequest request)
    {
        var given = _filters.Select(pair => (pair.Part, Value: parsed.GetValue(pair.Option))).Where(one => one.Value is not null).ToList();
        if (given.Count == 0 && !parsed.GetValue(_all) && !parsed.GetValue(_dryRun))
        {
            throw new UsageException("There is no filter. Add one such as --definition, or --all for the sagas of all definitions.");
        }

        foreach (var (part, value) in given)
        {
            if (value!.Length == 0) throw new UsageException($"The value of --{part.Option} is empty. Check the variables in the command.");
            request = request.With(part.Member ?? part.Option, value);
        }

        if (!Retries) return request.With("status", parsed.GetValue(_status));

        var isRetrying = parsed.GetValue(_retrying) || parsed.GetValue(_afterRefusal);
        if (parsed.GetValue(_notExecuted) is { } step && (isRetrying || !MayConfirm(parsed, step)))
        {
            throw new UsageException(
                "--not-executed is for the stuck sagas of one step whose doubt has expired. "
                + "Filter by --definition, by the same --step, and by --code doubt-expired.");
        }

        return isRetrying ? request.With("retrying", "true") : request.With("status", "stuck");
    }

    private bool MayConfirm(ParseResult parsed, string step)
        => BulkRules.MayConfirm(step, FilterOf(parsed, "definition"), FilterOf(parsed, "step"), FilterOf(parsed, "code"));

    private string? FilterOf(ParseResult parsed, string name) => parsed.GetValue(_filters.Single(pair => pair.Part.Option == name).Option);

    private BulkRules RulesOf(ParseResult parsed)
        => new(_verb, FilterOf(parsed, "code") == SagaErrorCodes.Restored, parsed.GetValue(_afterRefusal))
        {
            ConfirmsNotExecuted = parsed.GetValue(_notExecuted) is not null,
        };

    private static string AdviceFor(BulkSkip skip) => skip switch
    {
        BulkSkip.DoubtExpired => "Look up each call at its target. Use 'actors saga mark-done' for those that were executed. "
            + "For the others, use 'retry' or 'retry-all' with --not-executed STEP.",
        BulkSkip.KeyTaken => "Another saga has used their keys. Look up each call at its service, and then act on that saga.",
        BulkSkip.Restored => "Check at their targets what was done and undone. To let them go on, add --code restored.",
        BulkSkip.AfterRefusal => "A retry would use one of the attempts that they have left. To do that, add --after-refusal.",
        _ => throw new ArgumentOutOfRangeException(nameof(skip), skip, message: null),
    };

    /// <summary>The list is in the order of ids, so a saga that is stuck again at once is not found a second time.</summary>
    private async Task VisitAsync(ParseResult parsed, ApiClient api, ApiRequest list, CancellationToken cancellationToken)
    {
        var printer = new Printer(_global.Json(parsed), Times.Relative, 12, 16, 12, 18);
        string? cursor = null;
        do
        {
            var page = await VerbCommand.SendAsync(api, list.With("cursor", cursor), cancellationToken).ConfigureAwait(false);
            var sagas = page.With("items")["items"]!.AsArray().OfType<JsonNode>().ToList();
            _matches += sagas.Count;
            foreach (var batch in sagas.Chunk(Parallelism))
            {
                var actions = batch.Select(saga => ActAsync(parsed, api, saga, cancellationToken));
                var outcomes = await Task.WhenAll(actions).ConfigureAwait(false);
                _changed += outcomes.Count(outcome => $"{outcome.Row["outcome"]}" == Done);
                foreach (var skip in outcomes.Select(outcome => outcome.Skip).OfType<BulkSkip>())
                {
                    _skipped[skip] = _skipped.GetValueOrDefault(skip) + 1;
                }

                printer.WriteRows([.. outcomes.Select(outcome => outcome.Row)], Columns);
                if (outcomes.Select(outcome => outcome.Fatal).OfType<ApiException>().FirstOrDefault() is { } fatal) throw fatal;
            }

            cursor = page.Json!["nextCursor"]?.ToString();
        }
        while (cursor is not null);
    }

    private async Task<Outcome> ActAsync(ParseResult parsed, ApiClient api, JsonNode saga, CancellationToken cancellationToken)
    {
        var rules = RulesOf(parsed);
        var stuckCode = $"{saga["status"]}" == "stuck" ? $"{saga["error"]?["code"]}" : null;
        if (rules.Check(stuckCode, saga["inDoubt"] is not null, saga["waitsAfterRefusal"] is not null) is { } skip)
        {
            return new Outcome(RowOf(saga, Skipped, WireNames.Of(skip)), Skip: skip);
        }

        if (parsed.GetValue(_dryRun)) return new Outcome(RowOf(saga, "matches"));

        var body = BodyOf(parsed);
        if (Retries && rules.NamesRestored) body["afterRestore"] = true;
        var path = ApiRequest.PathOf("sagas", $"{saga["definition"]}", $"{saga["id"]}", "actions", WireNames.Of(_verb));
        var request = new ApiRequest(HttpMethod.Post, path, body)
            .WithHeader("If-Match", $"\"{saga["version"]}\"")
            .WithHeader("Idempotency-Key", Guid.NewGuid().ToString("N"));
        try
        {
            await VerbCommand.SendAsync(api, request, cancellationToken).ConfigureAwait(false);
            return new Outcome(RowOf(saga, Done));
        }
        catch (ApiException fault) when (fault.ExitCode is ExitCodes.Conflict or ExitCodes.NotFound)
        {
            return new Outcome(RowOf(saga, "refused", fault.Message));
        }
        catch (ApiException fault)
        {
            // The other sagas would fail in the same way. An earlier attempt may have arrived, also if the last one has not.
            return new Outcome(RowOf(saga, fault.Retryable || fault.OutcomeUnknown ? "unknown" : "refused", fault.Message), fault);
        }
    }

    private JsonObject BodyOf(ParseResult parsed)
    {
        JsonObject body = [];
        if (parsed.GetValue(_reason) is { } reason) body["reason"] = reason;
        if (parsed.GetValue(_notExecuted) is { } step) body["notExecuted"] = step;
        return body;
    }

    private static JsonObject RowOf(JsonNode saga, string outcome, string? detail = null) => new()
    {
        ["definition"] = saga["definition"]?.DeepClone(),
        ["id"] = saga["id"]?.DeepClone(),
        ["step"] = saga["step"]?.DeepClone(),
        ["error"] = saga["error"]?["code"]?.DeepClone(),
        ["inDoubt"] = saga["inDoubt"]?.DeepClone(),
        ["outcome"] = outcome,
        ["detail"] = detail,
    };

    private sealed record Outcome(JsonObject Row, ApiException? Fatal = null, BulkSkip? Skip = null);
}
