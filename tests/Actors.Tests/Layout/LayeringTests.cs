using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Actors.Records;
using Actors.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>The directions of the design, read from the project files and the source.</summary>
public sealed partial class LayeringTests
{
    private static readonly string[] Pillars = ["Locks", "Leaders", "Entities", "Sagas"];
    private static readonly string[] KernelFolders = ["Leases", "Records", "Sessions", "Sweeping", "Feed", "Commands", "Calls", "Requests", "Cluster", "Outbound"];

    // The client combines all features, and the feed and subscriptions select events alike.
    private static readonly Type[] Shared = [typeof(ActorsClient), typeof(Actors.Subscriptions.EventSelection)];

    private static readonly Dictionary<string, string[]> AllowedReferences = new()
    {
        ["Actors.Abstractions"] = [],
        ["Actors.Console"] = [],
        ["Actors.Cli"] = ["Actors.Server"],
        ["Actors.Clustering"] = ["Actors.Abstractions"],
        ["Actors.Participant"] = [],
        ["Actors.ServiceTokens"] = [],
        ["Actors.ServiceTokens.AspNetCore"] = ["Actors.ServiceTokens"],
        ["Actors.Storage"] = [],
        ["Actors.Storage.Sqlite"] = ["Actors.Abstractions", "Actors.Storage"],
        ["Actors.Storage.Postgres"] = ["Actors.Abstractions", "Actors.Storage"],
        ["Actors.Runtime"] = ["Actors.Abstractions", "Actors.Client", "Actors.Storage"],
        ["Actors.Client"] = ["Actors.Clustering"],
        ["DistributedLock.Actors"] = ["Actors.Client"],
        ["Actors.EntityFrameworkCore"] = ["Actors.Client", "Actors.Participant"],
        ["Actors.FusionCache"] = ["Actors.Client"],
        ["Actors.Http"] = ["Actors.Client", "Actors.Console"],
        ["Actors.Testing"] = ["Actors.Http", "Actors.Runtime", "Actors.Storage"],
        ["Actors.Streams"] = ["Actors.Client", "Actors.Storage"],
        ["Shop"] = ["Actors.Client", "Actors.Streams"],
        ["Actors.Server"] = ["Actors.Http", "Actors.Runtime", "Actors.Storage.Postgres", "Actors.Storage.Sqlite"],
        ["Actors.Silo"] = ["Actors.Server", "Shop"],
        ["Actors.Web"] = ["Actors.Http"],
    };

    public static TheoryData<string> Projects => [.. AllowedReferences.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_references_only_what_its_layer_allows(string project)
    {
        Assert.Empty(References(project).Except(AllowedReferences[project]));
    }

    [Fact]
    public void The_front_end_has_no_record_store()
    {
        var found = new HashSet<string>();
        Follow("Actors.Web");
        Assert.Contains("Actors.Clustering", found);
        Assert.DoesNotContain(found, project => project.StartsWith("Actors.Storage", StringComparison.Ordinal));

        void Follow(string project)
        {
            if (!found.Add(project)) return;
            foreach (var reference in References(project)) Follow(reference);
        }
    }

    [Fact]
    public void Only_the_clustering_library_and_the_executables_name_providers()
    {
        string[] providers = ["Microsoft.Orleans.Clustering.", "Microsoft.Orleans.Persistence.", "StackExchange.Redis"];
        var guilty = Repository.Files("*.csproj")
            .Where(path => Repository.Under(path, "src") && !Repository.Under(path, "src/Actors.Clustering"))
            .Where(path => providers.Any(provider => File.ReadAllText(path).Contains(provider, StringComparison.Ordinal)));
        Assert.Empty(guilty);
    }

    [Fact]
    public void Pillars_never_mention_one_another()
    {
        var guilty = from path in Sources()
                     let own = Pillars.FirstOrDefault(pillar => Repository.InFolder(path, pillar))
                     where own is not null
                     from other in Pillars.Where(pillar => pillar != own)
                     where Mentions(path, other)
                     select $"{Repository.Relative(path)} mentions {other}";
        Assert.Empty(guilty);
    }

    [Fact]
    public void Kernel_folders_never_mention_a_pillar()
    {
        var guilty = from path in Sources()
                     where KernelFolders.Any(folder => Repository.InFolder(path, folder))
                     from pillar in Pillars
                     where Mentions(path, pillar)
                     select $"{Repository.Relative(path)} mentions {pillar}";
        Assert.Empty(guilty);
    }

    [Fact]
    public void No_type_of_the_kernel_reaches_a_feature_through_other_types()
    {
        // Every other folder is a feature, so that a new one is checked too.
        string[] helpers = ["Contracts", "Hosting", "Memory", "Placement", "Telemetry"];
        var folders = new DirectoryInfo(Path.Combine(Repository.Root, "src", "Actors.Runtime")).GetDirectories();
        var paths = Paths(KernelFolders, [.. folders.Select(folder => folder.Name).Except([.. KernelFolders, .. helpers])]).ToList();
        Assert.True(paths.Count == 0, string.Join('\n', paths));
    }

    [Fact]
    public void A_folder_of_sagas_uses_only_those_below_it()
    {
        // The files beside the folders connect them to the host. Of these, every folder may use the options.
        string[] order = ["Machine", "Definitions", "Targets", "Listing", "Execution", SagaSources.NoFolder];
        string[] shared = ["SagaOptions.cs"];
        Assert.Equal(order.Order(), SagaSources.All.Select(file => file.Folder).Distinct().Order());

        var upwards = from file in SagaSources.All
                      from used in SagaSources.UsedBy(file)
                      where !shared.Contains(used.Name) && order.IndexOf(used.Folder) > order.IndexOf(file.Folder)
                      select $"{file.Folder}/{file.Name} uses {used.Folder}/{used.Name}";
        Assert.Empty(upwards);
    }

    [Fact]
    public void The_machines_of_sagas_do_not_call_each_other_in_a_circle()
    {
        // The row names its own facets and invariants, as that of every record does.
        var left = SagaSources.All.Where(file => file is { Folder: "Machine", Name: not "SagaState.cs" }).ToHashSet();
        Assert.NotEmpty(left);
        while (left.FirstOrDefault(file => !left.Overlaps(SagaSources.UsedBy(file))) is { } lowest) left.Remove(lowest);

        Assert.Empty(left.Select(file => file.Name));
    }

    [Theory]
    [InlineData("RecordCell", "SagaCommitter.cs SagaDefinitionGrain.cs")]
    [InlineData("ItemsInDoubt", "SagaRow.cs")]
    [InlineData("StepsWithoutDoubt", "SagaRow.cs")]
    [InlineData("SagaRow", "SagaRow.cs SagaState.cs")]
    [InlineData("HasLocalDriver", "OpenRound.cs SagaCommitter.cs SagaState.cs")]
    [InlineData("WhyStuck", "DecisionContext.cs SagaTable.cs")]
    [InlineData("StuckErrors", "SagaTable.cs StuckErrors.cs")]
    public void A_rule_of_sagas_has_one_owner(string word, string owners)
    {
        var users = SagaSources.All.Where(file => file.Words.Contains(word)).Select(file => file.Name);
        Assert.Equal(owners, string.Join(' ', users.Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData(@"\bCell\b", "SagaGrain.cs", "new SagaCommitter(")]
    [InlineData(@"Status = SagaStatus\.Stuck", "DecisionContext.cs", "var stuck =")]
    public void Only_one_line_of_the_saga_runtime_passes_on_the_cell_or_makes_a_saga_stuck(string pattern, string file, string code)
    {
        var lines = from path in Repository.Files("*.cs")
                    where Repository.Under(path, SagaSources.Root) && !path.EndsWith("SagaDefinitionGrain.cs", StringComparison.Ordinal)
                    from line in File.ReadLines(path)
                    where Regex.IsMatch(line, pattern)
                    select (File: Path.GetFileName(path), Text: line);

        var only = Assert.Single(lines);
        Assert.Equal(file, only.File);
        Assert.Contains(code, only.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Storage_names_kinds_only_in_its_table()
    {
        var naming = from path in Sources()
                     where Repository.Relative(path).Contains("Actors.Storage", StringComparison.Ordinal)
                     where KindInCode().IsMatch(File.ReadAllText(path))
                     select Path.GetFileName(path);

        // The function check_fence is the API of locks in SQL.
        Assert.Equal(["FenceFunction.cs", "StoredKind.cs"], naming.Order());
    }

    [Fact]
    public void No_interface_of_storage_has_a_default()
    {
        var methods = typeof(RecordStore).Assembly.GetTypes().Where(type => type.IsInterface).SelectMany(type => type.GetRuntimeMethods());
        Assert.DoesNotContain(methods, method => !method.IsAbstract && !method.IsStatic);
    }

    [Fact]
    public void Machines_are_pure()
    {
        string[] deciders =
        [
            "Machine.cs", "Draft.cs", "PartitionBalance.cs",
            "LaneWindow.cs", "KeyQueue.cs", "KeyFailure.cs", "LaneReports.cs", "DeliveryPlanner.cs",
        ];
        Assert.All(deciders, suffix => Assert.Contains(Sources(), path => path.EndsWith(suffix, StringComparison.Ordinal)));
        var guilty = from path in Sources()
                     where Repository.Under(path, $"{SagaSources.Root}/Machine")
                         || deciders.Any(suffix => path.EndsWith(suffix, StringComparison.Ordinal))
                     from Match match in Impure().Matches(File.ReadAllText(path))
                     select $"{Repository.Relative(path)}: {match.Value}";
        Assert.Empty(guilty);
        Assert.True(Sources().Count(path => path.EndsWith("Machine.cs", StringComparison.Ordinal)) >= 5);
    }

    [Fact]
    public void Composition_roots_stay_short()
    {
        foreach (var program in new[] { "silo/Program.cs", "client/Program.cs" })
        {
            Assert.InRange(File.ReadAllLines(Path.Combine(Repository.Root, program)).Length, 1, 60);
        }
    }

    /// <summary>Returns how the types of a silo in some folders reach those in others.</summary>
    private static IEnumerable<string> Paths(string[] from, string[] to)
    {
        Assembly[] silo = [typeof(RecordType<>).Assembly, typeof(ActorsClient).Assembly, typeof(Refusal).Assembly];
        var paths = silo.SelectMany(assembly => assembly.GetTypes())
            .Where(type => !type.IsNested && IsIn(type, from))
            .ToDictionary(type => type, type => type.Name);
        Assert.NotEmpty(paths);
        for (var open = new Queue<Type>(paths.Keys); open.TryDequeue(out var type);)
        {
            foreach (var used in TypeUses.Of(type).Where(used => silo.Contains(used.Assembly) && !Shared.Contains(used)))
            {
                if (!paths.TryAdd(used, $"{paths[type]} -> {used.Name}")) continue;
                if (IsIn(used, to)) yield return paths[used];
                else open.Enqueue(used);
            }
        }

        static bool IsIn(Type type, string[] folders) => type.Namespace?.Split('.') is ["Actors", var name, ..] && folders.Contains(name);
    }

    [GeneratedRegex("""^(?!\s*//).*["'](lock|role|session|saga|entity|subscription|schedule|stream)[/"']""", RegexOptions.Multiline)]
    private static partial Regex KindInCode();

    private static IEnumerable<string> References(string project)
        => XDocument.Load(Repository.Files("*.csproj").Single(path => Path.GetFileNameWithoutExtension(path) == project))
            .Descendants("ProjectReference")
            .Select(reference => Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value.Replace('\\', '/')));

    private static IEnumerable<string> Sources() => Repository.Files("*.cs").Where(path => Repository.Under(path, "src") && !Repository.Under(path, "src/Shop"));

    private static bool Mentions(string path, string pillar)
        => Regex.IsMatch(File.ReadAllText(path), $@"^(using|namespace) Actors\.{pillar}\b|\bActors\.{pillar}\.\w", RegexOptions.Multiline);

    [GeneratedRegex(@"^using (Orleans|Microsoft)\b.*|\b(async|await|ILogger|TimeProvider|NewGuid|Random)\b|DateTime(Offset)?\.(Utc)?Now", RegexOptions.Multiline)]
    private static partial Regex Impure();
}
