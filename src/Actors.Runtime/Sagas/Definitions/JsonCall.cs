using System.Collections.Immutable;
using System.Text.Json;
using Actors.Commands;
using Actors.Outbound;
using Actors.Records;

namespace Actors.Sagas.Definitions;

/// <summary>The command of a step in JSON, or of its undo.</summary>
internal abstract class JsonCall(PlaceholderScope scope)
{
    /// <summary>The kind of its target; see <see cref="SagaCommand.Kind"/>.</summary>
    internal abstract string Kind { get; }

    internal Templates Templates { get; } = new(scope);

    /// <summary>Returns the id of the entity, or the address.</summary>
    internal Func<SagaValues, string> Key { get; private protected init; } = _ => "";

    internal static JsonCall Read(DefinitionPart part, PlaceholderScope scope)
    {
        if (part["url"] is not null) return new HttpCall(part, scope);
        if (part["entity"] is not null) return new EntityCall(part, scope);
        if (part["saga"] is not null) return new ChildCall(part, scope);
        throw part.Fault("The target is missing. Add 'url' for an HTTP request, 'entity' for a command, or 'saga' for a child.");
    }

    /// <exception cref="DefinitionException">A value is missing or cannot be used.</exception>
    internal abstract SagaCommand Make(SagaValues values);

    /// <summary>Checks what depends on the build and the settings of the silo. That is done once, when the definition is added.</summary>
    /// <exception cref="DefinitionException">The command could not be sent.</exception>
    internal virtual Task CheckAsync(ICommandTargets targets, OutboundCaller caller, CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>A request to a service.</summary>
internal sealed class HttpCall : JsonCall
{
    private const int HeadersMax = 32;

    private readonly DefinitionPart _part;
    private readonly DefinitionPart _url;
    private readonly Uri _origin;
    private readonly HttpCommand _options;
    private readonly Func<SagaValues, string> _body;
    private readonly Dictionary<string, Func<SagaValues, string>> _headers = [];

    internal HttpCall(DefinitionPart part, PlaceholderScope scope)
        : base(scope)
    {
        part.Allow(
            "url", "method", "headers", "body", "form", "keyHeader",
            "doneStatuses", "doneCodes", "doneCodePath", "refusedStatuses", "refusedCodes", "refusalCodePath", "keyLifetimeSeconds",
            "inProgressMaxSeconds", "concurrencyMax", "secretResults");
        _part = part;
        _url = part.Require("url");

        // Otherwise who starts a saga would choose where its secrets are sent.
        var origin = string.Join('/', _url.Text.Split('?')[0].Split('/').Take(3));
        if (origin.AsSpan().ContainsAny('{', '@') || SagaCommand.ValidateKey(Kind, origin) is not null)
        {
            throw _url.Fault("Use an address such as 'https://payments.example/charges/{{id}}', with placeholders in the path and the query only, and without a user name.");
        }

        _origin = new Uri(origin);
        Key = Templates.Text(_url, PlaceholderUse.Address);
        _options = ReadOptions(part);
        _body = (part["body"] ?? part["form"]) is { } body ? Templates.Json(body) : _ => "";
        foreach (var (name, value) in part["headers"]?.Members ?? [])
        {
            if (_headers.Count == HeadersMax) throw value.Fault($"There are too many headers. Use at most {HeadersMax}.");
            if (HttpCommandRules.IsSetBySilo(name)) throw value.Fault($"The header '{name}' is set by the silo. Remove it.");
            if (!HttpCommandRules.IsHeaderName(name) || !IsHeaderValue(value.Text))
            {
                throw value.Fault("The header is not valid. Use letters, digits, '-' and '_' in its name, and printable ASCII characters in its value.");
            }

            var earlier = Templates.Placeholders.Count;
            _headers[name] = Templates.Text(value, PlaceholderUse.Header);
            if (HttpCommandRules.ValidateHeader(name, _options) is { } misplaced) throw value.Fault(misplaced);
            var isKey = name.Equals(_options.KeyHeader, StringComparison.OrdinalIgnoreCase);
            if (isKey) ValidateKey(value, Templates.Placeholders[earlier..], scope);
        }
    }

    internal override string Kind => SagaCommand.HttpKind;

    internal IReadOnlyList<string> SecretResults => _options.SecretResults;

    /// <summary>Whether a code such as "http-503" names a status that is no refusal of this request.</summary>
    internal bool LeavesDoubt(string code)
    {
        if (code.Split('-') is not ["http", var digits] || !int.TryParse(digits, out var status)) return false;
        var isUndecided = status is 202 or 408 or 425 or 429 or >= 500 || (status == 303 && _options.Method != "GET");
        return isUndecided && !_options.RefusedStatuses.Contains(status);
    }

    internal static bool IsHeaderValue(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    internal override SagaCommand Make(SagaValues values) => new(Kind, Key(values), _options.Method, _body(values))
    {
        Headers = _headers.ToImmutableDictionary(header => header.Key, header => header.Value(values)),
        Http = _options,
    };

    internal override async Task CheckAsync(ICommandTargets targets, OutboundCaller caller, CancellationToken cancellationToken)
    {
        var request = new SagaCommand(Kind, _options.Address, _options.Method, "") { Http = _options };
        if (IdempotencyHeader.ValidateLifetime(request, "keyLifetimeSeconds") is { } fault) throw _part.Fault(fault);
        if (await caller.CheckAsync(_origin, cancellationToken) is { } refusal) throw _url.Fault(refusal.Detail);
    }

    /// <summary>A service executes only the first of the requests that have one key.</summary>
    private static void ValidateKey(DefinitionPart key, List<Placeholder> placeholders, PlaceholderScope scope)
    {
        if (!placeholders.Exists(placeholder => placeholder.TellsSagasApart))
        {
            throw key.Fault("All sagas would have the same key. Use a value of the saga, such as 'charge-{{id}}'.");
        }

        if (scope.List is not null && !placeholders.Exists(placeholder => placeholder.IsItem))
        {
            throw key.Fault("All items would have the same key. Add '{{index}}' or a value of the item.");
        }
    }

    private static HttpCommand ReadOptions(DefinitionPart part)
    {
        var form = part["form"];
        if (form is not null && part["body"] is not null) throw form.Fault("A request has one body. Use either 'body' or 'form'.");
        if (form is { Value.ValueKind: not JsonValueKind.Object }) throw form.Fault("The value must be an object.");

        var options = new HttpCommand(part["method"]?.OneOf("GET", "POST", "PUT", "PATCH", "DELETE") ?? "POST", part.Require("url").Text)
        {
            IsForm = form is not null,
            KeyHeader = part["keyHeader"]?.Text ?? HttpCommand.DefaultKeyHeader,
            DoneStatuses = Statuses("doneStatuses"),
            DoneCodes = Texts("doneCodes"),
            DoneCodePath = part["doneCodePath"]?.Text,
            RefusedStatuses = Statuses("refusedStatuses"),
            RefusedCodes = Texts("refusedCodes"),
            RefusalCodePath = part["refusalCodePath"]?.Text,
            KeyLifetime = part["keyLifetimeSeconds"]?.Seconds(SagaRules.WaitMin, HttpCommandRules.KeyLifetimeMax),
            InProgressMax = part["inProgressMaxSeconds"]?.Seconds(SagaRules.WaitMin, HttpCommandRules.InProgressMax),
            ConcurrencyMax = part["concurrencyMax"]?.Integer(1, HttpCommandRules.ConcurrencyMax),
            SecretResults = Texts("secretResults"),
        };
        return HttpCommandRules.Validate(options).FirstOrDefault() is { } fault ? throw part.Fault(fault) : options;

        string[] Texts(string name) => [.. part[name]?.Items.Select(item => item.Text) ?? []];

        int[] Statuses(string name)
            => [.. part[name]?.Items.Select(item => item.Integer(HttpCommandRules.StatusMin, HttpCommandRules.StatusMax)) ?? []];
    }
}

/// <summary>A command to an entity.</summary>
internal sealed class EntityCall : JsonCall
{
    private readonly DefinitionPart _part;
    private readonly string _type;
    private readonly string _command;
    private readonly string? _constantBody;
    private readonly Func<SagaValues, string> _body;

    internal EntityCall(DefinitionPart part, PlaceholderScope scope)
        : base(scope)
    {
        part.Allow("entity", "id", "command", "body");
        _part = part;
        _type = part.Require("entity").Name("entity type");
        _command = part.Require("command").Name("command name");
        _body = part["body"] is { } body ? Templates.Json(body) : _ => "{}";
        _constantBody = Templates.Placeholders.Count == 0 ? part["body"]?.Value.GetRawText() ?? "{}" : null;
        Key = Templates.Text(part.Require("id"), PlaceholderUse.Text);
    }

    internal override string Kind => $"{GrainTypes.Entity}/{_type}";

    internal override SagaCommand Make(SagaValues values) => new(Kind, Key(values), _command, _body(values));

    internal override Task CheckAsync(ICommandTargets targets, OutboundCaller caller, CancellationToken cancellationToken)
        => targets.Check(_type, _command, _constantBody) is { } refusal ? Task.FromException(_part.Fault(refusal.Detail)) : Task.CompletedTask;
}
