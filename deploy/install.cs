// Builds the packages of this clone into its folder "packages", and installs the template "actors-app" with them.
// Run it from any folder: dotnet actors/deploy/install.cs
#:property PublishAot=false
#:property TreatWarningsAsErrors=false
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;

const string Usage = """
    Builds the packages of Actors, and installs the template 'actors-app'. It takes no arguments.
    See docs/getting-started.md.
    """;

if (args.Length > 0)
{
    Console.Error.WriteLine(Usage);
    return 2;
}

var clone = Path.GetFullPath(Path.Combine((string)AppContext.GetData("EntryPointFileDirectoryPath")!, ".."));
var packages = Path.Combine(clone, "packages");

// Outside the clone, so that it survives the clone. As a folder, because "dotnet new update" replaces a package with any that has its id.
var userData = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
var usersTemplate = Path.Combine(userData, "actors", "template");

// Each home of the SDK has its own list of templates, so an installation must not replace the files of another.
var home = Environment.GetEnvironmentVariable("DOTNET_CLI_HOME");
home = string.IsNullOrEmpty(home) ? null : Path.GetFullPath(home);
var template = home is null ? usersTemplate : Path.Combine(home, ".actors", "template");

// NuGet takes a version that it has cached without looking at any source. So each build has a version of its own.
var release = XDocument.Load(Path.Combine(clone, "Directory.Build.props")).Descendants("Version").Single().Value;
var version = $"{release}-local.{DateTime.UtcNow.ToString("yyyyMMddHHmmss", CultureInfo.InvariantCulture)}";

var elapsed = Stopwatch.StartNew();
var silence = Stopwatch.StartNew();

try
{
    Console.WriteLine($"Building Actors {version}. This takes a minute or two.");
    await PackAsync();
    Report("Installing the template");
    RemoveEarlierBuilds();
    WriteTemplate();
    if (HomeListsUsersTemplate()) await DotnetAsync("new", "uninstall", usersTemplate);
    await DotnetAsync("new", "install", template, "--force");
}
catch (Exception fault)
    when (fault is IOException or UnauthorizedAccessException or InvalidOperationException or Win32Exception or JsonException)
{
    Console.Error.WriteLine($"Actors was not installed. {fault.Message}");
    return 1;
}

Console.WriteLine($"The packages are in {packages}, and the template is in {template}.");
Console.WriteLine("Create an application outside the clone: dotnet new actors-app -n Bank");
return 0;

// Actors.sln would also build the sample, the tests and the benchmarks.
async Task PackAsync()
{
    var folder = Directory.CreateDirectory(Path.Combine(clone, "artifacts")).FullName;
    var projects = (from library in Directory.EnumerateDirectories(Path.Combine(clone, "src"))
                    from project in Directory.EnumerateFiles(library, "*.csproj")
                    where XDocument.Load(project).Descendants("IsPackable").All(packable => packable.Value != "false")
                    select new XElement("Project", new XAttribute("Path", Path.GetRelativePath(folder, project)))).ToList();
    var solution = Path.Combine(folder, "Packages.slnx");
    new XElement("Solution", projects).Save(solution);

    // MSBuild would split the path at a comma or a semicolon.
    var output = "-p:PackageOutputPath=" + packages.Replace("%", "%25").Replace(",", "%2C").Replace(";", "%3B");

    // A warning of a later SDK, or an advisory about a dependency, must not stop an installation.
    // MSBuild's own display would overwrite the lines of progress.
    string[] options = [$"-p:PackageVersion={version}", "-p:TreatWarningsAsErrors=false", "-v", "quiet", "-tl:off"];

    // No packages of symbols are installed, and one build gains nothing from reference assemblies.
    string[] unneeded = ["-p:IncludeSymbols=false", "-p:EnableSourceLink=false", "-p:ProduceReferenceAssembly=false"];

    Report($"Downloading dependencies, and building {projects.Count} packages");
    await WithProgressAsync(DotnetAsync(["pack", solution, output, .. options, .. unneeded]), projects.Count);
}

// Watches the folder, because MSBuild's messages depend on the user's language.
async Task WithProgressAsync(Task work, int total)
{
    var suffix = $".{version}.nupkg";
    var built = new HashSet<string>();
    Directory.CreateDirectory(packages);
    bool hasEnded;
    do
    {
        hasEnded = await Task.WhenAny(work, Task.Delay(500)) == work;
        foreach (var path in Directory.EnumerateFiles(packages, $"*{suffix}"))
        {
            if (built.Add(path)) Report($"{built.Count}/{total} {Path.GetFileName(path)[..^suffix.Length]}");
        }

        if (!hasEnded && silence.Elapsed > TimeSpan.FromSeconds(10)) Report("Still working");
    }
    while (!hasEnded);

    await work;
}

void Report(string progress)
{
    Console.WriteLine($"{elapsed.Elapsed.TotalSeconds,4:0} s  {progress}");
    silence.Restart();
}

void RemoveEarlierBuilds()
{
    var earlier = Directory.GetFiles(packages, "*-local.*nupkg").Where(path => !path.Contains(version, StringComparison.Ordinal));
    foreach (var path in earlier) File.Delete(path);
}

// Releases up to 0.4.0 used the user's folder in every home. Two templates with one name would conflict.
bool HomeListsUsersTemplate()
{
    if (home is null) return false;

    var list = Path.Combine(home, ".templateengine", "packages.json");
    if (!File.Exists(list)) return false;

    var installed = JsonNode.Parse(File.ReadAllText(list))?["Packages"]?.AsArray() ?? [];
    return installed.Any(package => (string?)package?["MountPointUri"] == usersTemplate);
}

// A new application gets a copy of the libraries, so it builds on any machine that has its repository.
void WriteTemplate()
{
    if (Directory.Exists(template)) Directory.Delete(template, recursive: true);

    var templatePackage = Path.Combine(packages, $"Actors.Templates.{version}.nupkg");
    var toolPackage = Path.Combine(packages, $"Actors.Cli.{version}.nupkg");
    ZipFile.ExtractToDirectory(templatePackage, template);

    var application = Path.Combine(template, "content", "actors-app");
    File.Copy(Path.Combine(clone, "src", "Actors.Templates", "nuget.app.config"), Path.Combine(application, "nuget.config"));

    var source = Directory.CreateDirectory(Path.Combine(application, "actors-packages")).FullName;
    var libraries = Directory.GetFiles(packages, $"*.{version}.nupkg").Except([templatePackage, toolPackage]);
    foreach (var path in libraries) File.Copy(path, Path.Combine(source, Path.GetFileName(path)));

    // The usual .gitignore of a .NET repository would leave them out.
    File.WriteAllText(Path.Combine(source, ".gitignore"), "!*.nupkg\n");
}

async Task DotnetAsync(params string[] arguments)
{
    // In the clone, its global.json selects the SDK.
    var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = clone };
    if (home is not null) start.Environment["DOTNET_CLI_HOME"] = home;

    // MSBuild would spend much of a short build on profiling and optimizing itself. This does not change what it produces.
    start.Environment["DOTNET_TieredPGO"] = "0";
    start.Environment["DOTNET_TC_CallCountThreshold"] = "2000";
    start.Environment["DOTNET_EnableWriteXorExecute"] = "0";
    using var dotnet = Process.Start(start)!;
    await dotnet.WaitForExitAsync();
    if (dotnet.ExitCode == 0) return;

    throw new InvalidOperationException($"'dotnet {arguments[0]}' ended with exit code {dotnet.ExitCode}. Its messages are above.");
}
