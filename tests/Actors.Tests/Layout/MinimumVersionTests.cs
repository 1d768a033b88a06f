using System.Xml.Linq;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>A higher minimum forces an upgrade on every application, so it must not come with a routine update.</summary>
public sealed class MinimumVersionTests
{
    private static readonly XDocument Central = XDocument.Load(Path.Combine(Repository.Root, "Directory.Packages.props"));

    [Fact]
    public void The_packages_ask_for_the_versions_that_the_manual_names()
    {
        var documented = (from row in ReferencePage.ReadRows("settings.md", "dependency")
                          select (Prefix: row.Name.TrimEnd('*'), Version: row["minimum"])).ToList();
        var asked = Repository.Files("*.csproj").Where(IsLibrary)
            .SelectMany(project => XDocument.Load(project).Descendants("PackageReference"))
            .Select(reference => (Name: (string)reference.Attribute("Include")!, Override: (string?)reference.Attribute("VersionOverride")))
            .ToList();

        Assert.NotEmpty(asked);
        Assert.All(asked, package =>
        {
            var rows = documented.Where(row => package.Name.StartsWith(row.Prefix, StringComparison.Ordinal));
            var range = package.Override ?? VersionOf(package.Name);
            Assert.Equal(rows.OrderBy(row => row.Prefix.Length).LastOrDefault().Version, MinimumOf(range));
        });
    }

    [Fact]
    public void Orleans_is_required_below_its_next_major_version()
    {
        var orleans = Central.Descendants("PackageVersion")
            .Where(entry => ((string)entry.Attribute("Include")!).StartsWith("Microsoft.Orleans.", StringComparison.Ordinal));

        Assert.Equal("[10.4.1,11)", Assert.Single(orleans.Select(entry => (string?)entry.Attribute("Version")).Distinct()));
    }

    [Fact]
    public void Npgsql_is_required_below_the_first_version_that_is_not_tested() => Assert.Equal("[10.0.3,12)", VersionOf("Npgsql"));

    // It would add to each package the version of everything that only a test names.
    [Fact]
    public void Indirect_dependencies_are_not_pinned() => Assert.Empty(Central.Descendants("CentralPackageTransitivePinningEnabled"));

    // The command is a program, and the template is the user's own code.
    private static bool IsLibrary(string project) => Repository.Under(project, "src")
        && !Repository.Under(project, "src/Actors.Cli")
        && !Repository.Under(project, "src/Actors.Templates");

    private static string? MinimumOf(string? range) => range?.TrimStart('[').Split(',')[0];

    private static string? VersionOf(string package) => Central.Descendants("PackageVersion")
        .Single(entry => (string?)entry.Attribute("Include") == package)
        .Attribute("Version")?.Value;
}
