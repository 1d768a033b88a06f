namespace Actors.Records;

/// <summary>Formats type names for messages as in C#: Dictionary&lt;string, int&gt;, not Dictionary`2.</summary>
internal static class TypeNames
{
    /// <summary>The name without its namespace.</summary>
    internal static string Of(Type type)
    {
        if (type.IsArray) return $"{Of(type.GetElementType()!)}[{new string(',', type.GetArrayRank() - 1)}]";
        return type.IsGenericType
            ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(Of))}>"
            : Keyword(type) ?? type.Name;
    }

    /// <summary>The name with its namespace, which identifies the class to its author.</summary>
    internal static string Full(Type type) => type.IsGenericType ? $"{type.Namespace}.{Of(type)}" : type.ToString();

    private static string? Keyword(Type type) => type.IsEnum ? null : Type.GetTypeCode(type) switch
    {
        TypeCode.Boolean => "bool",
        TypeCode.Int16 => "short",
        TypeCode.Int32 => "int",
        TypeCode.Int64 => "long",
        TypeCode.Single => "float",
        TypeCode.Byte or TypeCode.Char or TypeCode.Decimal or TypeCode.Double or TypeCode.String => type.Name.ToLowerInvariant(),
        _ => type == typeof(object) ? "object" : null,
    };
}
