using System.Reflection;

namespace Actors.Tests.Compatibility;

/// <summary>The names and numbers by which silos and clients of different builds understand each other.</summary>
internal static class WireContract
{
    internal const BindingFlags OwnMembers
        = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] AllTypes = [.. Recordings.Libraries.SelectMany(library => library.GetTypes())];

    internal static IReadOnlyList<Type> Messages { get; } =
    [
        .. AllTypes.Where(type => !type.IsEnum && type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false))
            .OrderBy(NameOf, StringComparer.Ordinal),
    ];

    /// <summary>Returns one line for each message, member, enum value, grain method and grain class.</summary>
    internal static List<string> Describe() => [.. Messages.SelectMany(DescribeMessage), .. DescribeMethods(), .. DescribeGrains()];

    /// <summary>Returns the members that are sent, including those of base types.</summary>
    internal static IEnumerable<MemberInfo> MembersOf(Type? type)
        => type is null ? [] : MembersOf(type.BaseType).Concat(OwnMembersOf(type));

    internal static Type TypeOf(MemberInfo member) => (member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType;

    internal static string NameOf(Type type)
    {
        var name = type.GetCustomAttributes<AliasAttribute>(inherit: false).FirstOrDefault()?.Alias ?? type.Name;
        return type.IsConstructedGenericType ? $"{name}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>" : name;
    }

    private static IEnumerable<MemberInfo> OwnMembersOf(Type type)
        => type.GetMembers(OwnMembers).Where(member => member.IsDefined(typeof(IdAttribute), inherit: false));

    private static IEnumerable<string> DescribeMessage(Type message)
    {
        yield return $"message {NameOf(message)} : {NameOf(message.BaseType!)}";
        foreach (var member in OwnMembersOf(message))
        {
            // The name shows when two members of one type have exchanged their numbers.
            var id = member.GetCustomAttribute<IdAttribute>()!.Id;
            yield return $"message {NameOf(message)} [{id}] {member.Name}: {NameOf(TypeOf(member))}";
            foreach (var value in DescribeEnums(TypeOf(member))) yield return value;
        }
    }

    private static IEnumerable<string> DescribeEnums(Type type)
    {
        if (type.IsArray) return DescribeEnums(type.GetElementType()!);
        if (!type.IsEnum) return type.GenericTypeArguments.SelectMany(DescribeEnums);
        return Enum.GetNames(type).Select(name => $"enum {NameOf(type)} {name} = {Enum.Parse(type, name):D}");
    }

    private static IEnumerable<string> DescribeMethods()
    {
        var contracts = AllTypes.Where(type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)));
        foreach (var contract in contracts)
        {
            // Calls are routed by this name, not by the alias.
            var routed = ArgumentOf<GrainInterfaceTypeAttribute>(contract) ?? contract.FullName;
            yield return $"interface {NameOf(contract)} = {routed}";
            foreach (var method in contract.GetMethods())
            {
                var name = ArgumentOf<AliasAttribute>(method) ?? method.Name;
                var parameters = method.GetParameters().Select(parameter => parameter.ParameterType).ToList();
                var signature = $"{name}({string.Join(", ", parameters.Select(NameOf))}): {NameOf(method.ReturnType)}";
                yield return $"interface {NameOf(contract)} {signature}";
                foreach (var value in parameters.Append(method.ReturnType).SelectMany(DescribeEnums)) yield return value;
            }
        }
    }

    private static IEnumerable<string> DescribeGrains()
        => from type in AllTypes
           where type is { IsClass: true, IsAbstract: false } && !type.IsAssignableTo(typeof(GrainReference))
           from contract in type.GetInterfaces()
           where contract.IsAssignableTo(typeof(IGrain)) && AllTypes.Contains(contract)
           select $"grain {ArgumentOf<GrainTypeAttribute>(type) ?? type.Name} : {NameOf(contract)}";

    private static string? ArgumentOf<TAttribute>(MemberInfo member)
    {
        var found = member.CustomAttributes.FirstOrDefault(attribute => attribute.AttributeType == typeof(TAttribute));
        return (string?)found?.ConstructorArguments[0].Value;
    }
}
