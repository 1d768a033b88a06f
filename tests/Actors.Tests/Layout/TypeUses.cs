using System.Reflection;
using System.Reflection.Emit;

namespace Actors.Tests.Layout;

/// <summary>Finds the types that a compiled type uses, in its declarations and in the instructions of its methods.</summary>
internal static class TypeUses
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<short, OpCode> Codes =
        typeof(OpCodes).GetFields().Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>Nested types, such as those of lambdas, count as the type that has them.</summary>
    internal static IEnumerable<Type> Of(Type type) => NamedBy(type).OfType<Type>().SelectMany(Parts).Distinct();

    private static IEnumerable<Type?> NamedBy(Type type) =>
    [
        type.BaseType,
        .. type.GetInterfaces(),
        .. type.GetMembers(Declared).SelectMany(SignatureOf),
        .. type.GetMembers(Declared).OfType<MethodBase>().SelectMany(OperandsOf).SelectMany(SignatureOf),
        .. type.GetNestedTypes(Declared).SelectMany(NamedBy),
    ];

    private static IEnumerable<Type?> SignatureOf(MemberInfo member) => member switch
    {
        Type type => [type],
        FieldInfo field => [field.DeclaringType, field.FieldType],
        MethodInfo method => [method.DeclaringType, method.ReturnType, .. method.GetGenericArguments(), .. ParametersOf(method)],
        ConstructorInfo constructor => [constructor.DeclaringType, .. ParametersOf(constructor)],
        _ => [],
    };

    private static IEnumerable<Type> ParametersOf(MethodBase method) => method.GetParameters().Select(parameter => parameter.ParameterType);

    private static IEnumerable<Type> Parts(Type type) => type switch
    {
        { IsGenericParameter: true } => [],
        { HasElementType: true } => Parts(type.GetElementType()!),
        { IsConstructedGenericType: true } => type.GenericTypeArguments.Append(type.GetGenericTypeDefinition()).SelectMany(Parts),
        { DeclaringType: { } outer } => Parts(outer),
        _ => [type],
    };

    private static IEnumerable<MemberInfo> OperandsOf(MethodBase method)
    {
        var body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var ofMethod = (method as MethodInfo)?.GetGenericArguments();
        for (var at = 0; at < body.Length;)
        {
            var code = Codes[body[at] == 0xFE ? unchecked((short)(0xFE00 | body[at + 1])) : body[at]];
            at += code.Size;
            if (code.OperandType is OperandType.InlineField or OperandType.InlineMethod or OperandType.InlineTok or OperandType.InlineType)
            {
                var token = BitConverter.ToInt32(body, at);
                yield return method.Module.ResolveMember(token, method.DeclaringType!.GetGenericArguments(), ofMethod)!;
            }

            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
                _ => 4,
            };
        }
    }
}
