using System.CommandLine;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.Cli.Api;
using Actors.Cli.Input;
using Actors.Cli.Output;

namespace Actors.Cli.Nouns;

/// <summary>Makes a command of a <see cref="Verb"/>: fills the request with the arguments and options, sends it, and prints the answer.</summary>
internal sealed partial class VerbCommand
{
    private const int PageMax = 1000;
    private const int AttemptsMax = 5;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly GlobalOptions _global;
    private readonly Noun _noun;
    private readonly Verb _verb;
    private readonly List<Argument<string>> _arguments;
    private readonly List<(Part Part, Option<string?> Option)> _options;
    private readonly List<(Part Part, Option<bool> Option)> _flags;
    private readonly Argument<string?> _json;
    private readonly Option<int> _limit = new("--limit") { Description = "How many to list at most.", DefaultValueFactory = _ => 100 };

    private VerbCommand(GlobalOptions global, Noun noun, Verb verb)
    {
        (_global, _noun, _verb) = (global, noun, verb);
        _arguments = [.. Placeholders().Matches(verb.Path).Select(match => Completion.Argument(global, noun, match.Groups[1].Value))];
        _options = [.. verb.Options.Where(part => !part.IsFlag).Select(part => (part, ToOption(part)))];
        _flags = [.. verb.Options.Where(part => part.IsFlag).Select(part => (part, ToFlag(part)))];
        _json = new("JSON")
        {
            Description = "The JSON to send, its file, or '-' for standard input." + (verb.WritesDocument ? "" : " [default in a terminal: {}]"),
            Arity = verb.WritesDocument ? ArgumentArity.ExactlyOne : ArgumentArity.ZeroOrOne,
        };
    }

    internal static Command Create(GlobalOptions global, Noun noun, Verb verb)
    {
        var itself = new VerbCommand(global, noun, verb);
        var command = new Command(verb.Name, verb.Description);
        itself._arguments.ForEach(command.Arguments.Add);
        if (verb.Json is not null) command.Arguments.Add(itself._json);
        itself._options.ForEach(pair => command.Options.Add(pair.Option));
        itself._flags.ForEach(pair => command.Options.Add(pair.Option));
        if (verb.Name == "list") command.Options.Add(itself._limit);
        command.SetAction(itself.RunAsync);
        return command;
    }

    internal static Option<string?> ToOption(Part part)
    {
        if (part.Place == Place.Seconds) return Duration.Seconds($"--{part.Option}", part.Description, part.Required);
        var option = new Option<string?>($"--{part.Option}") { Description = part.Description, Required = part.Required };
        if (part.Words.Count > 0) option.AcceptOnlyFromAmong([.. part.Words]);
        return option;
    }

    private static Option<bool> ToFlag(Part part) => new($"--{part.Option}") { Description = part.Description };

    /// <summary>Replaces each argument of a path by its value.</summary>
    internal static string Fill(string path, Func<string, string> value)
        => Placeholders().Replace(path, match => ApiRequest.PathOf(value(match.Groups[1].Value))[1..]);

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (_verb.Name == "list" && parsed.GetValue(_limit) < 1) throw new UsageException("--limit must be at least 1.");

        var api = _global.Client(parsed);
        var request = await CreateAsync(parsed, api, cancellationToken).ConfigureAwait(false);
        var printer = new Printer(_global.Json(parsed));
        if (_verb.Name == "list" && _verb.Items == "items") return await ListAsync(parsed, api, request, printer, cancellationToken).ConfigureAwait(false);
        var needsKey = request.Method == HttpMethod.Post || _verb.WritesDocument;
        if (needsKey) request = request.WithHeader("Idempotency-Key", Guid.NewGuid().ToString("N"));
        var answer = (await SendAsync(api, request, cancellationToken).ConfigureAwait(false)).Json;
        if (answer is null) Messages.Write("Done.");
        else if (printer.Json) printer.Write(answer);
        else if (_verb.Items is null) printer.Write(_verb.View?.Invoke(answer) ?? answer);
        else printer.WriteRows([.. Members.Of(answer, _verb.Items).OfType<JsonArray>().SelectMany(items => items).OfType<JsonNode>()], _verb.Columns ?? _noun.Columns);
        var warnings = _verb.Warnings is { } member ? answer?[member] as JsonArray : null;
        foreach (var warning in warnings ?? []) Messages.Write($"Warning: {warning}");
        if (answer is null) return ExitCodes.Done;

        foreach (var warning in _verb.FindWarnings?.Invoke(answer) ?? []) Messages.Write($"Warning: {warning}");
        if (_verb.FindFailure?.Invoke(answer) is not { } failure) return ExitCodes.Done;

        Messages.Write(failure);
        return ExitCodes.Failed;
    }

    /// <summary>Repeats a request whose outcome is unknown, as after the end of a silo. With a key, it is carried out once.</summary>
    internal static async Task<ApiAnswer> SendAsync(ApiClient api, ApiRequest request, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await api.SendAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (ApiException fault) when (fault.OutcomeUnknown && fault.Retryable && request.Method != HttpMethod.Delete && attempt < AttemptsMax)
            {
                await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<int> ListAsync(ParseResult parsed, ApiClient api, ApiRequest request, Printer printer, CancellationToken cancellationToken)
    {
        var (items, limit) = (new JsonArray(), parsed.GetValue(_limit));
        var unreadable = new SortedSet<string>(StringComparer.Ordinal);
        string? cursor = null;
        do
        {
            var page = request.With("limit", $"{Math.Clamp(limit - items.Count, 1, PageMax)}").With("cursor", cursor);
            var answer = (await api.SendAsync(page, cancellationToken).ConfigureAwait(false)).With("items");
            foreach (var item in answer["items"]!.AsArray()) items.Add(item!.DeepClone());
            unreadable.UnionWith(answer["unreadable"]?.AsArray().Select(id => $"{id}") ?? []);
            cursor = answer["nextCursor"]?.ToString();
        }
        while (cursor is not null && items.Count < limit);
        if (printer.Json) printer.Write(new JsonObject { ["items"] = items });
        else if (items.Count > 0) printer.WriteRows([.. items.OfType<JsonNode>()], _noun.Columns);
        else Messages.Write($"There is no {_noun.Name} to list.");
        if (cursor is not null) Messages.Write($"There are more than {limit}. Set --limit to see them.");
        if (unreadable.Count > 0) Messages.Write($"Cannot be read, and may match: {string.Join(' ', unreadable.Select(Shell.Quote))}");
        return ExitCodes.Done;
    }

    private async Task<ApiRequest> CreateAsync(ParseResult parsed, ApiClient api, CancellationToken cancellationToken)
    {
        string ValueOf(string name) => parsed.GetValue(_arguments.First(argument => argument.Name == name))!;
        var request = new ApiRequest(_verb.Method, Fill(_verb.Path, ValueOf));
        var body = new JsonObject();
        JsonNode? thing = null;
        foreach (var (part, option) in _options)
        {
            var value = parsed.GetValue(option);
            if (value is null && part.Current is { } current)
            {
                thing ??= (await api.ReadAsync(new ApiRequest(HttpMethod.Get, Fill(_noun.Get!.Path, ValueOf)), cancellationToken).ConfigureAwait(false)).With(_noun.Keys[0].Member);
                value = Current(thing, part, current);
            }

            if (value is null) continue;
            if (part is { Option: "reason", Required: true } && string.IsNullOrWhiteSpace(value))
            {
                throw new UsageException("The value of --reason is empty. Say why.");
            }

            var member = part.Member ?? part.Option;
            if (part.Place == Place.Query) request = request.With(member, value);
            else if (part.Place == Place.IfMatch) request = request.WithHeader("If-Match", ToTag(part, value));
            else if (part.Place == Place.Json) body[member] = JsonArgument.Read(value);
            else if (part.Place == Place.Words) body[member] = new JsonArray([.. value.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => (JsonNode)word)]);
            else body[member] = part.Place == Place.Text ? value : JsonArgument.ReadNumber(part.Option, value);
        }

        foreach (var (part, _) in _flags.Where(flag => parsed.GetValue(flag.Option)))
        {
            if (part.Place == Place.QueryFlag) request = request.With(part.Member ?? part.Option, "true");
            else body[part.Member ?? part.Option] = true;
        }

        if (_verb.Json is { } place)
        {
            var json = JsonArgument.Read(parsed.GetValue(_json));
            if (place.Length == 0 && json is null) throw new UsageException("The argument JSON is null. Use an object, such as {}.");
            if (place.Length == 0) return request with { Body = json };
            body[place] = json;
        }

        return _verb.Method == HttpMethod.Get ? request : request with { Body = body };
    }

    private string Current(JsonNode thing, Part part, string path) => Members.Of(thing, path).ToList() switch
    {
        [var only] => only.ToString(),
        [] => throw new UsageException($"Nobody holds this {_noun.Name}."),
        _ => throw new UsageException($"Several hold this {_noun.Name}. Choose one with --{part.Option}: see 'actors {_noun.Name} get'."),
    };

    private static string ToTag(Part part, string value) => value.AsSpan().Trim().ContainsAnyExceptInRange(' ', '~')
        ? throw new UsageException($"The value of --{part.Option} is not valid. Use a number, such as 7.")
        : $"\"{value.Trim()}\"";

    [GeneratedRegex(@"\{([A-Z]+)\}")]
    private static partial Regex Placeholders();
}
