using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Nouns;

/// <summary><c>actors entity retry-timers</c>: lists the failed timers and sends of an entity type, and retries those that match.</summary>
internal sealed class RetryTimersCommand
{
    private const string Columns = "id name target error outcome detail";
    private const int PageSize = 100;

    // A retry after one of these lifts a limit, and so can repeat an effect or continue a loop.
    private static readonly string[] Decisions =
        ["send-too-old", "send-loop", "saga-id-taken", "saga-input-differs", "signal-refused", "purged"];

    private readonly GlobalOptions _global;
    private readonly Argument<string> _type;
    private readonly Option<string?> _prefix = new("--prefix") { Description = "Only entities whose id begins with this." };
    private readonly Option<string?> _code = new("--code") { Description = "Only those whose failure has this code." };
    private readonly Option<string?> _target = new("--target")
    {
        Description = "Only sends to this target or kind, such as 'entity/ledger/ada', 'entity/ledger' or 'saga/collect'.",
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Lists them, and retries none." };
    private readonly Option<string?> _reason = new("--reason") { Description = "Why, for the audit event." };

    private int _matches;
    private int _retried;

    private RetryTimersCommand(GlobalOptions global, Noun noun) => (_global, _type) = (global, Completion.Argument(global, noun, "TYPE"));

    internal static Command Create(GlobalOptions global, Noun noun)
    {
        var itself = new RetryTimersCommand(global, noun);
        var command = new Command("retry-timers", "Retries all failed timers and sends that match, and prints the outcome of each.")
        {
            itself._type, itself._prefix, itself._code, itself._target, itself._dryRun, itself._reason,
        };
        command.SetAction(itself.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (Array.Find([_prefix, _code, _target], option => parsed.GetValue(option) is "") is { } empty)
        {
            throw new UsageException($"The value of {empty.Name} is empty. Check the variables in the command.");
        }

        var api = _global.Client(parsed);
        var list = new ApiRequest(HttpMethod.Get, ApiRequest.PathOf("entities", parsed.GetValue(_type)!))
            .With("tag", "actors:timer-failed")
            .With("prefix", parsed.GetValue(_prefix))
            .With("view", "summary")
            .With("limit", $"{PageSize}");
        var printer = new Printer(_global.Json(parsed), Times.Relative, 16, 12, 24, 18);
        string? cursor = null;
        do
        {
            var page = await VerbCommand.SendAsync(api, list.With("cursor", cursor), cancellationToken).ConfigureAwait(false);
            foreach (var id in page.With("items")["items"]!.AsArray().Select(entity => $"{entity!["id"]}"))
            {
                await VisitAsync(parsed, api, id, printer, cancellationToken).ConfigureAwait(false);
            }

            cursor = page.Json!["nextCursor"]?.ToString();
        }
        while (cursor is not null);

        Messages.Write($"Failed timers and sends that match: {_matches}. Retried: {_retried}.");
        return parsed.GetValue(_dryRun) || _retried == _matches ? ExitCodes.Done : ExitCodes.Conflict;
    }

    private async Task VisitAsync(ParseResult parsed, ApiClient api, string id, Printer printer, CancellationToken cancellationToken)
    {
        var path = ApiRequest.PathOf("entities", parsed.GetValue(_type)!, id, "timers");
        var timers = await ListTimersAsync(api, path, cancellationToken).ConfigureAwait(false);
        foreach (var timer in timers.OfType<JsonNode>().Where(timer => Matches(parsed, timer)))
        {
            _matches++;
            var (outcome, detail) = await RetryAsync(parsed, api, path, timer, cancellationToken).ConfigureAwait(false);
            var row = new JsonObject
            {
                ["id"] = id,
                ["name"] = timer["name"]?.DeepClone(),
                ["target"] = timer["target"]?.DeepClone(),
                ["error"] = timer["failure"]!["code"]?.DeepClone(),
                ["outcome"] = outcome,
                ["detail"] = detail,
            };
            printer.WriteRows([row], Columns);
        }
    }

    private static async Task<JsonArray> ListTimersAsync(ApiClient api, string path, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await VerbCommand.SendAsync(api, new ApiRequest(HttpMethod.Get, path), cancellationToken).ConfigureAwait(false);
            return answer.With("items")["items"]!.AsArray();
        }
        catch (ApiException fault) when (fault.ExitCode == ExitCodes.NotFound)
        {
            // The last send of a removed entity was delivered since the list.
            return [];
        }
    }

    private bool Matches(ParseResult parsed, JsonNode timer)
    {
        if (timer["failure"] is not { } failure) return false;
        if (parsed.GetValue(_code) is { } code && $"{failure["code"]}" != code) return false;
        if (parsed.GetValue(_target) is not { } target) return true;
        return $"{timer["target"]}/".StartsWith($"{target.TrimEnd('/')}/", StringComparison.Ordinal);
    }

    private async Task<(string Outcome, string? Detail)> RetryAsync(
        ParseResult parsed, ApiClient api, string timers, JsonNode timer, CancellationToken cancellationToken)
    {
        var code = $"{timer["failure"]!["code"]}";
        var needsDecision = timer["target"] is not null && Decisions.Contains(code);
        if (needsDecision && parsed.GetValue(_code) is null) return ("skipped", $"Check its target. Then add --code {code}.");
        if (parsed.GetValue(_dryRun)) return ("matches", null);

        JsonObject body = parsed.GetValue(_reason) is { } reason ? new() { ["reason"] = reason } : [];
        var request = new ApiRequest(HttpMethod.Post, timers + ApiRequest.PathOf($"{timer["name"]}", "actions", "retry"), body)
            .WithHeader("Idempotency-Key", Guid.NewGuid().ToString("N"));
        try
        {
            await VerbCommand.SendAsync(api, request, cancellationToken).ConfigureAwait(false);
            _retried++;
            return ("retried", null);
        }
        catch (ApiException fault) when (fault.ExitCode is ExitCodes.Conflict or ExitCodes.NotFound)
        {
            return ("refused", fault.Message);
        }
    }
}
