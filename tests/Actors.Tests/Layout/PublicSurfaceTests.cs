using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Actors.Commands;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>A type is public only if the manual names it, or if the members of such a type lead to it.</summary>
public sealed class PublicSurfaceTests
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    // The XML comment of TargetAttribute offers it to users' own grains.
    private static readonly Type NamedInComments = typeof(ICommandGrain);

    [Fact]
    public void Every_public_type_is_in_the_manual_or_reachable_from_it()
    {
        var types = Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
            .Where(folder => File.Exists(Path.Combine(folder, "PublicAPI.Shipped.txt")))
            .SelectMany(folder => Assembly.Load(Path.GetFileName(folder)).GetExportedTypes())
            .Where(type => !type.Namespace!.StartsWith("OrleansCodeGen", StringComparison.Ordinal))
            .ToHashSet();
        var words = ReadWordsOfCode();
        var reached = types.Where(type => NamesOf(type).Any(words.Contains)).Append(NamedInComments).ToHashSet();
        var open = new Queue<Type>(reached);
        while (open.TryDequeue(out var type))
        {
            foreach (var used in UsedBy(type).SelectMany(PartsOf).Where(types.Contains).Where(reached.Add)) open.Enqueue(used);
        }

        var others = types.Except(reached).Select(type => type.FullName).Order(StringComparer.Ordinal).ToList();
        Assert.True(others.Count == 0, $"Make these internal, or document them:\n{string.Join('\n', others)}");
    }

    // The page on upgrading names what has gone.
    private static HashSet<string> ReadWordsOfCode()
    {
        var pages = MarkdownPage.Manual.Where(page => page.Name != "docs/upgrading.md").Append(new MarkdownPage("README.md")).ToList();
        var blocks = pages.SelectMany(page => page.BlocksIn("csharp")).Select(block => block.Code);
        var spans = pages.SelectMany(page => Regex.Matches(page.Prose, "`[^`]+`")).Select(span => span.Value);
        return [.. blocks.Concat(spans).SelectMany(code => Regex.Matches(code, @"\w+")).Select(word => word.Value)];
    }

    private static IEnumerable<string> NamesOf(Type type)
    {
        // A nested type, such as Done, has a common name. Its owner leads to it.
        if (type.IsNested) return [];

        var name = Regex.Replace(type.Name, @"(`\d+|Attribute)$", "");
        var extensions = type.GetMethods().Where(method => method.IsDefined(typeof(ExtensionAttribute)));
        return [type.Name, name, .. extensions.Select(method => method.Name)];
    }

    private static IEnumerable<Type> UsedBy(Type type)
    {
        var methods = type.GetMembers(Declared).OfType<MethodBase>().Where(method => method.IsPublic || method.IsFamily).ToList();
        var genericArguments = methods.Where(method => method.IsGenericMethod).SelectMany(method => method.GetGenericArguments());
        return
        [
            type.BaseType ?? typeof(object),
            .. type.GetInterfaces(),
            .. type.GetNestedTypes(),
            .. type.GetFields().Select(field => field.FieldType),
            .. methods.OfType<MethodInfo>().Select(method => method.ReturnType),
            .. methods.SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType),
            .. genericArguments.Concat(type.GetGenericArguments()).SelectMany(argument => argument.GetGenericParameterConstraints()),
        ];
    }

    private static IEnumerable<Type> PartsOf(Type type)
    {
        if (type.HasElementType) return PartsOf(type.GetElementType()!);
        if (!type.IsConstructedGenericType) return [type];
        return [type.GetGenericTypeDefinition(), .. type.GenericTypeArguments.SelectMany(PartsOf)];
    }
}
