using System.Xml.Linq;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

/// <summary>The examples in XML comments that are part of a test or of the silo, and so compile and run.</summary>
internal static class XmlExamples
{
    private static readonly Lazy<string[]> Tests = new(() =>
    [
        .. Repository.Files("*.cs")
            .Where(path => Repository.Under(path, "tests") || Repository.Under(path, "silo"))
            .Select(path => WithoutSpace(File.ReadAllText(path))),
    ]);

    /// <summary>Returns the code of the examples on the type and on its methods.</summary>
    internal static string Of(Type type)
    {
        var comments = XDocument.Load(Path.ChangeExtension(type.Assembly.Location, ".xml"));
        var examples = from member in comments.Descendants("member")
                       let name = member.Attribute("name")!.Value
                       where name == $"T:{type.FullName}" || name.StartsWith($"M:{type.FullName}.", StringComparison.Ordinal)
                       from code in member.Elements("example").Elements("code")
                       where IsPartOfTest(code.Value)
                       select code.Value;
        return string.Concat(examples);
    }

    private static bool IsPartOfTest(string code) => Tests.Value.Any(test => test.Contains(WithoutSpace(code), StringComparison.Ordinal));

    private static string WithoutSpace(string code) => string.Concat(code.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
