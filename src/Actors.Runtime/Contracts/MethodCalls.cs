using System.Reflection;
using System.Reflection.Emit;

namespace Actors.Contracts;

/// <summary>A call in compiled code.</summary>
/// <param name="Method">The method that is called.</param>
/// <param name="LastArgument">The type of its last argument, as far as the instruction before the call shows it.</param>
/// <param name="LastText">Its last argument, if that is a constant text.</param>
/// <param name="OtherArguments">The types that its last argument has in the other arms of a conditional expression.</param>
internal sealed record MethodCall(MethodBase Method, Type? LastArgument, string? LastText, IEnumerable<Type?> OtherArguments)
{
    /// <summary>The field that its last argument is read from, or null.</summary>
    internal FieldInfo? LastField { get; init; }

    /// <summary>Whether no branch comes before it, and the method catches nothing.</summary>
    internal bool IsUnconditional { get; init; }
}

/// <summary>Finds the calls in the methods of a type, by reading their intermediate language.</summary>
internal static class MethodCalls
{
    private const BindingFlags Declared
        = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(code => code.Value);

    internal static IEnumerable<MethodCall> In(Type type) => type.GetMethods(Declared)
        .Concat<MethodBase>(type.GetConstructors(Declared))
        .OrderBy(method => method.MetadataToken)
        .SelectMany(In);

    /// <summary>Includes the constructors that the method calls, and the methods of which it makes delegates.</summary>
    internal static IEnumerable<MethodCall> In(MethodBase method)
    {
        (Type? Type, string? Text) last = default;
        List<(int Target, Type? Type)> jumps = [];
        FieldInfo? field = null;
        var isUnconditional = method.GetMethodBody() is { ExceptionHandlingClauses.Count: 0 };
        foreach (var (start, code, operand) in Instructions(method.GetMethodBody()?.GetILAsByteArray() ?? []))
        {
            // Only debug builds have these, and both builds must find the same.
            if (code == OpCodes.Nop) continue;

            var hasMember = code.OperandType is OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineType;
            var member = hasMember ? Resolve(method, operand) : null;
            if (code == OpCodes.Br) jumps.Add((start + code.Size + sizeof(int) + operand, last.Type));
            if (code == OpCodes.Br_S) jumps.Add((start + code.Size + sizeof(sbyte) + (sbyte)operand, last.Type));
            if (member is MethodBase called)
            {
                var others = jumps.Where(jump => jump.Target == start).Select(jump => jump.Type);
                yield return new MethodCall(called, last.Type, last.Text, [.. others])
                {
                    LastField = field,
                    IsUnconditional = isUnconditional && code.FlowControl == FlowControl.Call,
                };
            }

            field = member as FieldInfo;
            if (code.FlowControl is FlowControl.Branch or FlowControl.Cond_Branch) isUnconditional = false;
            last = code == OpCodes.Ldstr
                ? (typeof(string), method.Module.ResolveString(operand))
                : (TypeOf(member) ?? TypeOf(method, code, operand), null);
        }
    }

    private static IEnumerable<(int Start, OpCode Code, int Operand)> Instructions(byte[] body)
    {
        for (var at = 0; at < body.Length;)
        {
            var start = at;
            var code = Codes[body[at] == OpCodes.Prefix1.Value ? (short)((body[at] << 8) | body[at + 1]) : body[at]];
            at += code.Size;
            var size = code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
                _ => 4,
            };
            var operand = 0;
            for (var i = Math.Min(size, 4) - 1; i >= 0; i--) operand = (operand << 8) | body[at + i];
            yield return (start, code, operand);
            at += size;
        }
    }

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            var own = method.IsGenericMethod ? method.GetGenericArguments() : null;
            return method.Module.ResolveMember(token, method.DeclaringType!.GetGenericArguments(), own);
        }
        catch (FileNotFoundException)
        {
            // It belongs to an assembly that this process does not have, so it is none of ours.
            return null;
        }
    }

    // An object initializer and a 'with' expression end with a setter of their object.
    private static Type? TypeOf(MemberInfo? member) => member switch
    {
        ConstructorInfo constructor => constructor.DeclaringType,
        MethodInfo { IsSpecialName: true } setter when setter.ReturnType == typeof(void) => setter.ReflectedType,
        MethodInfo method => method.ReturnType == typeof(void) ? null : method.ReturnType,
        FieldInfo field => field.FieldType,
        _ => member as Type,
    };

    private static Type? TypeOf(MethodBase method, OpCode code, int operand)
    {
        var name = code.Name!.Split('.');
        var index = name is [_, [>= '0' and <= '3' and var digit]] ? digit - '0' : operand;
        if (name[0] == "ldloc") return method.GetMethodBody()!.LocalVariables[index].LocalType;
        if (name[0] != "ldarg") return null;
        return method.GetParameters().ElementAtOrDefault(method.IsStatic ? index : index - 1)?.ParameterType;
    }
}
