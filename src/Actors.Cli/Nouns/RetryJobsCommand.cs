using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Nouns;

/// <summary><c>actors job retry-all</c>: retries the failed jobs that match, page by page.</summary>
internal sealed class RetryJobsCommand(GlobalOptions global)
{
    private readonly List<(Part Part, Option<string?> Option)> _filters =
        [.. JobVerbs.Filters.Select(part => (part, VerbCommand.ToOption(part)))];

    private readonly Option<bool> _all = new("--all") { Description = "Allows the command without a filter." };
    private readonly Option<string?> _reason = new("--reason") { Description = "Why, for the audit events." };
    private readonly List<JsonNode> _notRetried = [];
    private int _retried;

    internal static Command Create(GlobalOptions global)
    {
        var itself = new RetryJobsCommand(global);
        var command = new Command("retry-all", "Retries all failed jobs that match. 'list --status failed' shows them.");
        Option[] options = [.. itself._filters.Select(pair => pair.Option), itself._all, itself._reason];
        Array.ForEach(options, command.Options.Add);
        command.SetAction(itself.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var request = RequestOf(parsed);
        try
        {
            await RetryAsync(global.Client(parsed), request, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is ApiException or OperationCanceledException && _retried > 0)
        {
            Messages.Write($"Stopped early. Retried: at least {_retried}. Repeat the command for the others.");
            throw;
        }

        var printer = new Printer(global.Json(parsed));
        if (printer.Json) printer.Write(new JsonObject { ["retried"] = _retried, ["notRetried"] = new JsonArray([.. _notRetried]) });
        else if (_notRetried.Count > 0) printer.WriteRows(_notRetried, "name id detail");
        Messages.Write($"Retried: {_retried}. Not retried: {_notRetried.Count}.");
        return _notRetried.Count == 0 ? ExitCodes.Done : ExitCodes.Conflict;
    }

    private ApiRequest RequestOf(ParseResult parsed)
    {
        var given = _filters.Select(pair => (pair.Part, Value: parsed.GetValue(pair.Option))).Where(one => one.Value is not null).ToList();
        if (given.Count == 0 && !parsed.GetValue(_all))
        {
            throw new UsageException("There is no filter. Add one such as --name, or --all for the jobs of all names.");
        }

        JsonObject body = parsed.GetValue(_reason) is { } reason ? new() { ["reason"] = reason } : [];
        var request = new ApiRequest(HttpMethod.Post, "/jobs/actions/retry", body);
        foreach (var (part, value) in given)
        {
            if (value!.Length == 0) throw new UsageException($"The value of --{part.Option} is empty. Check the variables in the command.");
            request = request.With(part.Option, value);
        }

        return request;
    }

    /// <summary>The pages are in the order of ids, so a job that fails again at once is not found a second time.</summary>
    private async Task RetryAsync(ApiClient api, ApiRequest request, CancellationToken cancellationToken)
    {
        string? cursor = null;
        do
        {
            var page = request.With("cursor", cursor).WithHeader("Idempotency-Key", Guid.NewGuid().ToString("N"));
            var answer = (await VerbCommand.SendAsync(api, page, cancellationToken).ConfigureAwait(false)).With("retried");
            _retried += answer["retried"]!.GetValue<int>();
            _notRetried.AddRange(answer["notRetried"]!.AsArray().Select(job => job!.DeepClone()));
            cursor = answer["nextCursor"]?.ToString();
        }
        while (cursor is not null);
    }
}
