using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Actors.Hosting;
using Actors.Records;

namespace Actors.Sagas.Definitions;

/// <summary>A path to a value of a saga, such as <c>{{input.customer.name}}</c> or <c>{{results.flight.seats.0}}</c>.</summary>
internal sealed class Placeholder
{
    private readonly DefinitionPart _part;
    private readonly string[] _path;
    private readonly PlaceholderUse _use;

    /// <exception cref="DefinitionException">The value can never exist, or must not be used here.</exception>
    internal Placeholder(DefinitionPart part, string path, PlaceholderUse use, PlaceholderScope scope)
    {
        (_part, _path, _use) = (part, path.Trim().Split('.'), use);
        IsResponse = _path is ["results", var source, ..] ? scope.Responses.Contains(source) : IsItem && scope.List?.IsResponse is true;
        var wrong = _path switch
        {
            _ when _path.Contains("") || _path.Contains(SecretJson.Member) => "is no path. Use names that are separated by '.'.",
            ["id"] or ["input"] or ["refusals"] or ["refused", _] when use == PlaceholderUse.List
                => "is not an array. Use a member of the input or a result.",
            ["id"] or ["refusals"] => null,
            ["refused", var step] => scope.Refusable.Contains(step)
                ? null
                : $"needs an earlier step '{step}' with 'continueOn' or 'optional'.",
            ["item", ..] or ["index"] => scope.List is null ? "exists only in the 'do' and 'undo' of a step with 'forEach'." : null,
            ["input", .. var rest] => Check(scope.Input, rest),
            ["results", var step, ..] when scope.Unsure.Contains(step) && use != PlaceholderUse.Condition
                => $"can be missing, because the saga can go on without '{step}'. Use it in a condition, or in a branch that follows.",
            ["results", var step, .. var rest] when scope.Results.TryGetValue(step, out var members) => members is null ? null : Check(members, rest),
            ["results", var step, ..] => $"needs the result of '{step}', which is unknown, or not always done before. "
                + (scope.Results.IsEmpty ? "No results exist here." : $"Use one of: {string.Join(", ", scope.Results.Keys.Order(StringComparer.Ordinal))}."),
            ["secrets", _] => use == PlaceholderUse.Header ? null : "can be used in headers only.",
            _ => "is unknown. Use id, input.MEMBER, results.STEP.MEMBER, refused.STEP, refusals or secrets.NAME, "
                + "and in a loop item.MEMBER or index.",
        };
        if (wrong is not null) throw Fault(wrong);
        DeclaredType = _path switch
        {
            ["id"] or ["refused", _] => JsonValueKind.String,
            ["refusals"] or ["index"] => JsonValueKind.Number,
            ["input"] => JsonValueKind.Object,
            ["input", var name] => scope.Input.KindOf(name),
            ["results", var step, var name] when scope.Results[step] is { } members => members.KindOf(name),
            _ => JsonValueKind.Undefined,
        };
    }

    /// <summary>The type of the value unless it is null; undefined if the definition does not show it.</summary>
    internal JsonValueKind DeclaredType { get; }

    /// <summary>Whether the value is known when a saga starts.</summary>
    internal bool IsKnownAtStart => _path[0] is "id" or "input";

    internal bool IsSetting => _path[0] == "secrets";

    /// <summary>Whether the value can differ from one saga to the next.</summary>
    internal bool TellsSagasApart => _path[0] is "id" or "input" or "results" or "item";

    internal bool IsItem => _path[0] is "item" or "index";

    /// <summary>Whether the value comes from the response of a service.</summary>
    internal bool IsResponse { get; }

    private string Variable => SettingNames.Underscore(_path[1]);

    internal ResultUse UseOf(string step)
    {
        if (_path is not ["results", var source, .. var members] || source != step) return ResultUse.Stored;

        return members is [] && _use != PlaceholderUse.List ? ResultUse.Whole : ResultUse.Members;
    }

    /// <summary>Whether the value is a secret of a service's response, or a part of one.</summary>
    internal bool IsSecret(SagaValues values) => Locate(values).IsSecret;

    /// <summary>Returns the value. Errors never contain it.</summary>
    /// <exception cref="DefinitionException">It is missing, or cannot be used here.</exception>
    internal JsonElement Read(SagaValues values)
    {
        if (_path is ["results", var step, ..]) RequireResult(step, values.Saga);
        var value = Locate(values).Value;
        if (value.ValueKind == JsonValueKind.Undefined)
        {
            return _use == PlaceholderUse.Condition ? JsonElement.Parse("null")
                : throw Fault(IsSetting ? $"has no value. Add the setting Actors__Sagas__Secrets__{Variable} to all silos." : "has no value.");
        }

        var wrong = _use switch
        {
            PlaceholderUse.Value or PlaceholderUse.Condition or PlaceholderUse.List => null,
            _ when value.ValueKind is JsonValueKind.Null or JsonValueKind.Object or JsonValueKind.Array => "must be a string, a number, true or false, and no secret.",
            PlaceholderUse.Address when TextOf(value) is "" or "." or ".." => "is part of an address, so it must not be empty, '.' or '..'.",
            PlaceholderUse.Header when !HttpCall.IsHeaderValue(TextOf(value)) => "is part of a header, so it can have printable ASCII characters only.",
            _ => null,
        };
        return wrong is null ? value : throw Fault(wrong);
    }

    internal string ReadText(SagaValues values) => _use == PlaceholderUse.Address ? Uri.EscapeDataString(TextOf(Read(values))) : TextOf(Read(values));

    private void RequireResult(string step, SagaContext saga)
    {
        saga.RequireWhole(step);
        if (_use == PlaceholderUse.Condition || saga.Results.ContainsKey(step)) return;
        throw new MissingResultException(step, Fault("has no value.").Message);
    }

    /// <summary>Any part of a response can turn out to be a secret, so paths lead through its marks.</summary>
    private (JsonElement Value, bool IsSecret) Locate(SagaValues values)
    {
        var value = IsItem ? Find(values.Item, _path[0]) : values.Part(_path[0]);
        var isSecret = false;
        foreach (var name in _path.AsSpan(1))
        {
            value = Find(value, name);
            if (!IsResponse || Find(value, SecretJson.Member) is not { ValueKind: not JsonValueKind.Undefined } secret) continue;

            value = secret;
            isSecret = true;
        }

        if (IsSetting && value.ValueKind == JsonValueKind.Undefined) value = Find(values.Part(_path[0]), Variable);
        return (value, isSecret);
    }

    private static string TextOf(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    /// <summary>A member of an object, or an item of an array; undefined if there is none.</summary>
    internal static JsonElement Find(JsonElement parent, string name) => parent.ValueKind switch
    {
        JsonValueKind.Object when parent.TryGetProperty(name, out var member) => member,
        JsonValueKind.Array when int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var i) && i < parent.GetArrayLength() => parent[i],
        _ => default,
    };

    private string? Check(DeclaredMembers members, string[] path) => (path is [var name, ..] ? members.TypeOf(name) : "object") switch
    {
        null => $"is not declared. {members.Allowed}",
        "object" or "array" when path.Length > 1 => null,
        _ when path.Length > 1 => $"cannot exist, because '{path[0]}' is no object or array.",
        "array" when _use == PlaceholderUse.List => null,
        _ when _use == PlaceholderUse.List => "is not an array. Declare it as 'array'.",
        DeclaredMembers.Secret when _use != PlaceholderUse.Value => "is a secret. Use it as a whole value in a body.",
        "object" or "array" when _use is not (PlaceholderUse.Value or PlaceholderUse.Condition) => "cannot be part of a text. Use one of its members.",
        _ => null,
    };

    private DefinitionException Fault(string wrong) => _part.Fault($"'{string.Join('.', _path)}' {wrong}");
}

/// <summary>Where a placeholder is, which decides what its value may be.</summary>
internal enum PlaceholderUse
{
    Unknown = 0,

    /// <summary>A whole value in a body. It keeps its type.</summary>
    Value = 1,

    /// <summary>What a condition compares. It is null if it is missing.</summary>
    Condition = 2,
    Text = 3,
    Address = 4,
    Header = 5,

    /// <summary>The list of a loop.</summary>
    List = 6,
}

/// <summary>What the placeholders of a step can refer to.</summary>
/// <param name="Input">The members of the input.</param>
/// <param name="Results">The steps that are always done before, with the members of their results if these are declared.</param>
internal sealed record PlaceholderScope(DeclaredMembers Input, ImmutableDictionary<string, DeclaredMembers?> Results)
{
    /// <summary>The steps whose results are responses of services or results of children.</summary>
    internal ImmutableHashSet<string> Responses { get; private init; } = [];

    /// <summary>The list of the loop that the step is in, or null.</summary>
    internal Placeholder? List { get; init; }

    /// <summary>The steps after whose refusal the saga can go on.</summary>
    internal ImmutableHashSet<string> Refusable { get; private init; } = [];

    /// <summary>The results that can be missing, and that no condition has had the chance to test.</summary>
    internal ImmutableHashSet<string> Unsure { get; private init; } = [];

    internal PlaceholderScope InBranch() => this with { Unsure = [] };

    /// <summary>Adds what a step leaves for the steps after it.</summary>
    internal PlaceholderScope After(JsonStep step)
    {
        var plan = step.Plan;
        var scope = With(plan.Name, step.Do, plan.Until is null ? step.Signal : null) with { Unsure = Unsure.Remove(plan.Name) };
        if (plan.ContinueOn is not null) scope = scope with { Refusable = Refusable.Add(plan.Name), Unsure = Unsure.Add(plan.Name) };
        foreach (var (name, members) in step.AnyOf) scope = scope.With(name, call: null, members) with { Unsure = scope.Unsure.Add(name) };
        if (plan.Until is not { } signal) return scope;
        return scope.With(signal, call: null, step.Signal) with { Unsure = Unsure.Add(plan.Name).Add(signal) };
    }

    internal PlaceholderScope With(string step, JsonCall? call, DeclaredMembers? members = null) => this with
    {
        Results = Results.SetItem(step, members),
        Responses = call is HttpCall or ChildCall ? Responses.Add(step) : Responses,
    };
}

/// <summary>The values of a saga as one object, in which placeholders are paths.</summary>
internal sealed class SagaValues(SagaContext saga, IDictionary<string, string> secrets)
{
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = StateJson.Options.MaxDepth };

    private readonly Dictionary<string, JsonElement> _parts = [];

    internal SagaContext Saga => saga;

    /// <summary>An object with the members "item" and "index"; undefined outside of a loop.</summary>
    internal JsonElement Item { get; private set; }

    /// <summary>The value of a path's first name. It is made when it is used, because it can be large.</summary>
    internal JsonElement Part(string name) => _parts.TryGetValue(name, out var part) ? part : _parts[name] = Make(name);

    /// <summary>Returns the values with those of an item. They share all other parts.</summary>
    internal SagaValues With(LoopItem? item)
    {
        if (item is null) return this;
        var values = (SagaValues)MemberwiseClone();
        values.Item = JsonSerializer.SerializeToElement(new { Item = new JsonText(item.Json), item.Index }, StateJson.Options);
        return values;
    }

    private JsonElement Make(string name) => name switch
    {
        "input" => JsonElement.Parse(saga.Input, Deep),
        "id" => Serialize(saga.Id),
        "results" => Serialize(saga.Results.ToDictionary(one => one.Key, one => new JsonText(one.Value))),
        "refusals" => Serialize(saga.Refusals),
        "refused" => Serialize(saga.Refused),
        "secrets" => Serialize(secrets),
        _ => default,
    };

    private static JsonElement Serialize<T>(T value) => JsonSerializer.SerializeToElement(value, StateJson.Options);
}
