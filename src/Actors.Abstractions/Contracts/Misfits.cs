using System.Text.Json;

namespace Actors.Contracts;

/// <summary>The reasons why a stored value does not fit its type. Each says what to declare.</summary>
internal static class Misfits
{
    private const int NamesMax = 4;

    internal static JsonException Renamed(string path, List<string> unknown, List<MemberShape> lacking, JsonShape shape) => At(
        path,
        $"has {List(unknown)}, which {shape.Name} does not have, and lacks {List([.. lacking.Select(member => member.Name)])}. "
        + $"After a rename, put [WasNamed(\"{unknown[0]}\")] on {(lacking is [var only] ? only.CodeName : "the new member")}. "
        + $"After a removal, put [RemovedMember(\"{unknown[0]}\")] on {shape.Name}.");

    internal static JsonException Missing(string path, MemberShape member, JsonShape shape) => At(
        path,
        $"lacks '{member.Name}', which {shape.Name} requires. Give {member.CodeName} a default value, or set it in IUpgradable.Upgrade.");

    internal static JsonException NoFields(string path, List<string> fields, JsonShape shape) => At(
        path,
        shape.IsTuple
            ? $"lacks {List(fields)} of its tuple. It was stored without them, so their values are unknown. "
                + "Read the value as a record that sets them in IUpgradable.Upgrade, or end the saga."
            : $"lacks {List(fields)} of {shape.Name}. It was stored without these fields, so their values are unknown. "
                + "Put [JsonIgnore] on them if no step needs them. Otherwise set them in IUpgradable.Upgrade, or end the saga.");

    internal static JsonException InList(string path, string unknown, JsonShape shape) => At(
        path,
        $"has '{unknown}', which {shape.Name} does not store. It cannot be kept in a list. "
        + $"Deploy the build that has it, or put [RemovedMember(\"{unknown}\")] on {shape.Name}.");

    internal static JsonException UnknownValue(string path, string value, JsonShape shape) => At(
        path,
        $"has '{value}', which is no value of {shape.Name}. "
        + $"Put [WasNamed(\"{value}\")] on the value that replaces it, or deploy the build that has it.");

    internal static JsonException UnknownType(string path, string? name, JsonShape shape) => At(
        path,
        name is null
            ? $"lacks '{shape.Discriminator}', which {shape.Name} requires. Set it in IUpgradable.Upgrade."
            : $"is of the type '{name}', which no [JsonDerivedType] of {shape.Name} names. "
                + "Deploy the build that has it, or change it in IUpgradable.Upgrade.");

    // The caller's own value is left out, because it can be inside a secret.
    internal static JsonException NoType(string path, bool isMissing, JsonShape shape) => new(
        $"The value at '{path}' {(isMissing ? "lacks" : "has an unknown")} '{shape.Discriminator}'. "
        + $"Use one of: {string.Join(", ", shape.Derived.Select(derived => $"'{derived.Name}'"))}.",
        path,
        lineNumber: null,
        bytePositionInLine: null);

    internal static JsonException Used(string path, string unknown, JsonShape shape) => At(
        path,
        $"uses '{unknown}', which {shape.Name} does not have. "
        + $"Deploy the build that has it. To do without it, put [RemovedMember(\"{unknown}\")] on {shape.Name}.");

    internal static JsonException Unread(string path, MemberShape member, JsonShape shape) => AnywhereAt(
        path,
        $"uses '{member.Name}', which {shape.Name} computes or ignores. "
        + $"Deploy the build that reads it. To do without it, put [RemovedMember(\"{member.Name}\")] on {shape.Name}.");

    internal static JsonException Rounded(string path, string name, JsonShape shape) => AnywhereAt(
        path,
        $"would be rounded: {name} has a number that {shape.Type.Name} cannot hold exactly. "
        + "Restore the member's type, or round the number in IUpgradable.Upgrade.");

    internal static JsonException Repeated(string path, string name) => AnywhereAt(
        path,
        $"would lose items: {name} has items that its set counts as repeated. Restore the list, or remove them in IUpgradable.Upgrade.");

    internal static JsonException Merged(string path, MemberShape member, JsonShape shape) => AnywhereAt(
        path,
        $"would lose items: '{member.Name}' of {shape.Name} has keys that its comparer counts as equal. "
        + "Restore the comparer, or merge them in IUpgradable.Upgrade.");

    internal static JsonException TwoNames(string path, string former, string current) => new(
        $"The value at '{path}' has both '{current}' and its former name '{former}', with different values. "
        + "Send only one. If it is stored, choose one in IUpgradable.Upgrade.",
        path,
        lineNumber: null,
        bytePositionInLine: null);

    // The exception's own message can quote a secret, so only logs get it.
    internal static UpgradeException UpgradeFailed(string path, JsonShape shape, Exception cause) => new(
        $"{shape.Name}.Upgrade threw {cause.GetType().Name} for the value at '{path}'. It must accept every form that was stored.",
        path,
        cause);

    private static JsonException At(string path, string fault)
        => new($"The stored value at '{path}' {fault}", path, lineNumber: null, bytePositionInLine: null);

    /// <summary>For a fault that a request can have too.</summary>
    private static JsonException AnywhereAt(string path, string fault)
        => new($"The value at '{path}' {fault}", path, lineNumber: null, bytePositionInLine: null);

    private static string List(List<string> names)
    {
        var shown = string.Join(", ", names.Take(NamesMax).Select(name => $"'{name}'"));
        return names.Count > NamesMax ? $"{shown} and {names.Count - NamesMax} more" : shown;
    }
}
