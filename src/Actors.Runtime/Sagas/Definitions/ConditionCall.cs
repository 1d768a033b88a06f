using System.Text.Json;
using Actors.Commands;
using Actors.Outbound;
using Actors.Records;

namespace Actors.Sagas.Definitions;

/// <summary>The decision of a condition: a comparison of two values. Errors name their types, and never the values.</summary>
internal sealed class ConditionCall : JsonCall
{
    private static readonly string[] Comparisons = ["equals", "notEquals", "greaterThan", "lessThan"];

    private readonly DefinitionPart _part;
    private readonly string _comparison;
    private readonly Operand _left;
    private readonly Operand _right;

    internal ConditionCall(DefinitionPart part, PlaceholderScope scope)
        : base(scope)
    {
        part.Allow(["value", .. Comparisons]);
        _part = part;
        _comparison = Array.FindAll(Comparisons, name => part[name] is not null) is [var one]
            ? one
            : throw part.Fault($"Use exactly one of: {string.Join(", ", Comparisons)}.");
        _left = ReadOperand(part.Require("value"));
        if (Templates.Placeholders.Count == 0)
        {
            throw part.Require("value").Fault("The value is always the same. Use a placeholder, such as '{{input.total}}'.");
        }

        _right = ReadOperand(part.Require(_comparison));
    }

    internal override string Kind => SagaCommand.ConditionKind;

    private bool NeedsNumbers => _comparison is "greaterThan" or "lessThan";

    internal override SagaCommand Make(SagaValues values)
    {
        var (left, right) = (_left.Read(values), _right.Read(values));
        RequireComparable(Parse(left), Parse(right));
        return SagaCommand.Decided(_comparison switch
        {
            "equals" => AreEqual(left, right),
            "notEquals" => !AreEqual(left, right),
            "greaterThan" => Number(left) > Number(right),
            _ => Number(left) < Number(right),
        });
    }

    /// <summary>Types are not checked when the document is read, because stored definitions must stay readable.</summary>
    internal override Task CheckAsync(ICommandTargets targets, OutboundCaller caller, CancellationToken cancellationToken)
        => ValidateTypes(_left.Type, _right.Type) is { } fault ? Task.FromException(fault) : Task.CompletedTask;

    private static bool AreEqual(string left, string right) => CanonicalJson.Write(left).SequenceEqual(CanonicalJson.Write(right));

    // A placeholder inside of a value adds its levels to those of the value.
    private static JsonElement Parse(string json)
        => JsonElement.Parse(SecretJson.Reveal(json), new JsonDocumentOptions { MaxDepth = int.MaxValue });

    private static string NameOf(JsonValueKind type) => type switch
    {
        JsonValueKind.String => "a string",
        JsonValueKind.Number => "a number",
        JsonValueKind.True or JsonValueKind.False => "a boolean",
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        JsonValueKind.Null => "null",
        _ => "another value",
    };

    private Operand ReadOperand(DefinitionPart part)
    {
        var read = Templates.Json(part, PlaceholderUse.Condition);
        return new Operand(read, Templates.IsWhole(part) ? Templates.Placeholders[^1].DeclaredType : part.Value.ValueKind);
    }

    /// <summary>Also checks the members and items that both values have.</summary>
    private void RequireComparable(JsonElement left, JsonElement right)
    {
        if (ValidateTypes(left.ValueKind, right.ValueKind) is { } fault) throw fault;
        if (left.ValueKind != right.ValueKind) return;

        if (left.ValueKind == JsonValueKind.Array)
        {
            foreach (var (first, second) in left.EnumerateArray().Zip(right.EnumerateArray())) RequireComparable(first, second);
        }
        else if (left.ValueKind == JsonValueKind.Object)
        {
            var others = right.EnumerateObject().ToLookup(member => member.Name, member => member.Value);
            foreach (var member in left.EnumerateObject())
            {
                foreach (var other in others[member.Name]) RequireComparable(member.Value, other);
            }
        }
    }

    /// <summary>Returns why two types cannot be compared, or null. <see cref="JsonValueKind.Undefined"/> stands for any type.</summary>
    private DefinitionException? ValidateTypes(JsonValueKind left, JsonValueKind right)
    {
        if (NeedsNumbers) return MayBeNumber(left) && MayBeNumber(right) ? null : Fault("Use two numbers.");
        if (FitsAny(left) || FitsAny(right)) return null;
        if (NameOf(left) == NameOf(right)) return null;

        var fault = Fault("Use two values of one type, or null.");
        fault.IsAcrossTypes = true;
        return fault;

        static bool MayBeNumber(JsonValueKind type) => type is JsonValueKind.Number or JsonValueKind.Undefined;

        static bool FitsAny(JsonValueKind type) => type is JsonValueKind.Null or JsonValueKind.Undefined;

        DefinitionException Fault(string remedy)
            => _part.Fault($"'{_comparison}' cannot compare {NameOf(left)} with {NameOf(right)}. {remedy}");
    }

    private decimal Number(string json) => Parse(json).TryGetDecimal(out var number)
        ? number
        : throw _part.Fault($"'{_comparison}' cannot compare a number of this size. Use at most 28 digits before the point.");

    /// <summary>One side of the comparison, with its type if the definition shows it.</summary>
    private sealed record Operand(Func<SagaValues, string> Read, JsonValueKind Type);
}
