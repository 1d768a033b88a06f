using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli.Nouns;

/// <summary><c>actors job retry-all</c> and <c>cancel-all</c>: act on the jobs that match, page by page.</summary>
/// <param name="global">The options of all commands.</param>
/// <param name="verb">The action in the API.</param>
/// <param name="done">What a job is afterwards, such as "Retried". The members of the answer are named after it.</param>
/// <param name="status">The option that chooses the status.</param>
internal sealed class ManyJobsCommand(GlobalOptions global, string verb, string done, Part status)
{
    private readonly List<(Part Part, Option<string?> Option)> _filters =
        [.. JobVerbs.Filters.Select(part => (part, VerbCommand.ToOption(part)))];

    private readonly Option<string?> _status = VerbCommand.ToOption(status);
    private readonly Option<bool> _all = new("--all") { Description = "Allows the command without a filter." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Counts the jobs, and changes none." };
    private readonly Option<string?> _reason = new("--reason") { Description = "Why, for the audit events." };
    private readonly List<JsonNode> _unchanged = [];
    private readonly AsOfOption _asOf = new();
    private int _changed;
    private int _stopping;

    private string ChangedMember => done.ToLowerInvariant();

    private string UnchangedMember => $"not{done}";

    internal static Command RetryAll(GlobalOptions global)
    {
        var status = new Part(Place.Query, "status", "With retrying, runs the jobs now that wait for an attempt. [default: failed]")
        {
            Words = ["failed", "retrying"],
        };
        return new ManyJobsCommand(global, "retry", "Retried", status)
            .Create("Retries all failed jobs that match. 'list --status failed' shows them.");
    }

    internal static Command CancelAll(GlobalOptions global)
    {
        var status = new Part(Place.Query, "status", "Only jobs with this status. Required without --due.")
        {
            Words = ["scheduled", "running", "retrying", "failed"],
        };
        return new ManyJobsCommand(global, "cancel", "Cancelled", status).Create("Cancels all jobs that match. That cannot be undone.");
    }

    private Command Create(string description)
    {
        var command = new Command($"{verb}-all", description);
        Option[] options = [.. _filters.Select(pair => pair.Option), _status, _all, _dryRun, _asOf.Option, _reason];
        Array.ForEach(options, command.Options.Add);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> CountAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var request = Filter(parsed, new ApiRequest(HttpMethod.Get, "/jobs/count")).With("status", StatusOf(parsed))
            .With("asOf", parsed.GetValue(_asOf.Option));
        var answer = (await global.Client(parsed).SendAsync(request, cancellationToken).ConfigureAwait(false)).With("count");
        var printer = new Printer(global.Json(parsed));
        if (printer.Json) printer.Write(answer);
        Messages.Write($"Jobs that match: {answer["count"]}. None was {ChangedMember}. {AsOfOption.Advise(answer["asOf"])}");
        return ExitCodes.Done;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(_dryRun)) return await CountAsync(parsed, cancellationToken).ConfigureAwait(false);

        var request = RequestOf(parsed).With("asOf", await ReadAsOfAsync(parsed, cancellationToken).ConfigureAwait(false));
        try
        {
            await ActAsync(global.Client(parsed), request, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is ApiException or OperationCanceledException && _changed + _stopping > 0)
        {
            Messages.Write($"Stopped early. {done}: at least {_changed}.{DescribeStopping()} Repeat the command for the others.");
            throw;
        }

        var printer = new Printer(global.Json(parsed));
        if (printer.Json) printer.Write(ResultAsJson());
        else if (_unchanged.Count > 0) printer.WriteRows(_unchanged, "name id detail");
        Messages.Write($"{done}: {_changed}. Not {ChangedMember}: {_unchanged.Count}.{DescribeStopping()}");
        return _unchanged.Count == 0 ? ExitCodes.Done : ExitCodes.Conflict;
    }

    private JsonObject ResultAsJson()
    {
        var result = new JsonObject { [ChangedMember] = _changed, [UnchangedMember] = new JsonArray([.. _unchanged]) };
        if (verb == "cancel") result["stopping"] = _stopping;
        return result;
    }

    private string DescribeStopping() => _stopping == 0 ? "" : $" Asked to stop: {_stopping}. Those still run, and can succeed.";

    private async Task<string?> ReadAsOfAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        // With --curl, the first request is printed, and that must be the action.
        if (global.Curl(parsed)) return parsed.GetValue(_asOf.Option);

        var count = new ApiRequest(HttpMethod.Get, "/jobs/count")
            .With("name", FilterOf(parsed, "name")).With("prefix", FilterOf(parsed, "prefix")).With("status", "failed");
        return await _asOf.ReadAsync(parsed, global.Client(parsed), count, cancellationToken).ConfigureAwait(false);
    }

    private string? StatusOf(ParseResult parsed)
    {
        if (parsed.GetValue(_status) is { } chosen) return chosen;
        if (verb == "retry") return "failed";
        return FilterOf(parsed, "due") is null ? throw new UsageException("Add --status or --due, to say which jobs to cancel.") : null;
    }

    private string? FilterOf(ParseResult parsed, string name) => parsed.GetValue(_filters.Single(pair => pair.Part.Option == name).Option);

    private ApiRequest RequestOf(ParseResult parsed)
    {
        // Like the status, --due leaves the jobs of all names.
        var hasFilter = _filters.Exists(pair => pair.Part.Option != "due" && parsed.GetValue(pair.Option) is not null);
        if (!hasFilter && !parsed.GetValue(_all))
        {
            throw new UsageException("There is no filter. Add one such as --name, or --all for the jobs of all names.");
        }

        JsonObject body = parsed.GetValue(_reason) is { } reason ? new() { ["reason"] = reason } : [];
        if (!hasFilter && verb == "cancel") body["all"] = true;
        return Filter(parsed, new ApiRequest(HttpMethod.Post, $"/jobs/actions/{verb}", body)).With("status", StatusOf(parsed));
    }

    private ApiRequest Filter(ParseResult parsed, ApiRequest request)
    {
        foreach (var (part, option) in _filters)
        {
            var value = parsed.GetValue(option);
            if (value is "") throw new UsageException($"The value of --{part.Option} is empty. Check the variables in the command.");
            request = request.With(part.Option, value);
        }

        return request;
    }

    /// <summary>The pages are in the order of ids, so a job that fails again at once is not found a second time.</summary>
    private async Task ActAsync(ApiClient api, ApiRequest request, CancellationToken cancellationToken)
    {
        string? cursor = null;
        do
        {
            var page = request.With("cursor", cursor).WithHeader("Idempotency-Key", Guid.NewGuid().ToString("N"));
            var answer = (await VerbCommand.SendAsync(api, page, cancellationToken).ConfigureAwait(false)).With(ChangedMember);
            _changed += answer[ChangedMember]!.GetValue<int>();
            _stopping += answer["stopping"]?.GetValue<int>() ?? 0;
            _unchanged.AddRange(answer[UnchangedMember]!.AsArray().Select(job => job!.DeepClone()));
            cursor = answer["nextCursor"]?.ToString();
        }
        while (cursor is not null);
    }
}
