using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Pages;

/// <summary>Everything that an application calls appears in an example, in the manual or in its XML comment.</summary>
public sealed class ApiCoverageTests
{
    // Applications may use all public types of these.
    private static readonly string[] UserAssemblies =
        ["Actors.Client", "Actors.Participant", "Actors.Server", "Actors.ServiceTokens", "Actors.Streams", "Actors.Testing"];

    // Of these, they use the extension methods for hosting, and the types that are listed below.
    private static readonly string[] OtherAssemblies =
    [
        "Actors.Abstractions", "Actors.Clustering", "Actors.Console", "Actors.Http", "Actors.Runtime", "Actors.Storage.Postgres",
        "Actors.Storage.Sqlite", "Actors.ServiceTokens.AspNetCore",
    ];

    // Many types have a ListAsync or a DescribeAsync, so each must have its examples in its own topic.
    private static readonly Dictionary<string, string[]> TypesByPage = new()
    {
        ["locks"] = ["LockClient", "LockHandle", "LockScope", "SessionClient"],
        ["leaders"] = ["LeaderClient", "LeaderHandle", "LeaderContext", "ILeaderService", "PartitionClient", "PartitionMembership"],
        ["entities"] = ["Entity", "HandlerResult", "HandlerRefusal", "EntityClient", "EntityHandle", "IEntityHandle"],
        ["sagas"] = ["SagaBuilder", "SagaStepBuilder", "SagaContext", "SagaHandle", "HttpCommand", "SagaStep"],
        ["rate-limits"] = ["RateLimitClient"],
        ["schedules"] = ["ScheduleClient", "ScheduleTarget"],
        ["events"] = ["EventFeed"],
        ["subscriptions"] = ["ISubscriber", "IBatchSubscriber", "EventContext", "SubscriberOptions", "SubscriptionClient"],
        ["testing"] = ["ActorsTestHost", "ActorsTestClusterExtensions", "SagaLab", "SagaLabRun", "TestPaymentProvider"],
    };

    // These belong to a topic that has a page of its own.
    private static readonly Dictionary<string, string> PagesOfMethods = new()
    {
        ["ActOnTimerAsync"] = "timers",
        ["CountMatchesAsync"] = "queries",
        ["EntityClient.ObserveAsync"] = "reads",
        ["EntityClient.Query"] = "queries",
        ["EntityClient.QueryAsync"] = "queries",
        ["EntityClient.ReadAsync"] = "reads",
        ["ExecuteManyAsync"] = "reads",
        ["HandlerResult.Enqueue"] = "timers",
        ["HandlerResult.Send"] = "timers",
        ["HandlerResult.Signal"] = "timers",
        ["HandlerResult.Start"] = "timers",
        ["ListTimersAsync"] = "timers",
        ["NeverExpiring"] = "timers",
        ["ReadManyAsync"] = "reads",
        ["SagaHandle.ObserveAsync"] = "reads",
        ["SagaStepBuilder.RateLimit"] = "rate-limits",
        ["Schedule"] = "timers",
        ["Unschedule"] = "timers",
    };

    // Public constructors take it, but only Actors calls its methods.
    private static readonly string[] Plumbing = ["GrainCalls"];

    private static readonly string[] CalledByTheLanguage =
        ["CompareTo", "Deconstruct", "Dispose", "DisposeAsync", "Equals", "GetHashCode", "ToString"];

    [Fact]
    public void Every_method_for_applications_appears_in_an_example()
    {
        var methods = TypesForApplications().SelectMany(MethodsOf).ToList();
        Assert.True(methods.Count >= 150, $"Only {methods.Count} methods were found.");

        var examples = MarkdownPage.Manual.GroupBy(TopicOf).ToDictionary(
            topic => topic.Key,
            topic => string.Concat(topic.SelectMany(page => page.BlocksIn("csharp")).Select(block => block.Code)));
        var missing = from method in methods
                      let type = NameOf(method.DeclaringType!)
                      let page = PagesOfMethods.GetValueOrDefault($"{type}.{method.Name}", PagesOfMethods.GetValueOrDefault(method.Name)!)
                          ?? PageOf(type)
                      let code = page is null ? string.Concat(examples.Values) : examples.GetValueOrDefault(page, "")
                      where !Calls(code, method) && !Calls(XmlExamples.Of(method.DeclaringType!), method)
                      select $"{page ?? "any page"}: {type}.{method.Name}";
        Findings.AssertNone(missing.Distinct());
    }

    [Fact]
    public void The_listed_types_exist()
    {
        var existing = PublicTypes([.. UserAssemblies, .. OtherAssemblies]).Select(NameOf);
        Findings.AssertNone(TypesByPage.Values.SelectMany(types => types).Concat(Plumbing).Except(existing));
    }

    private static bool Calls(string code, MethodInfo method) => Regex.IsMatch(code, $@"\b{method.Name}[(<]");

    private static IEnumerable<Type> TypesForApplications()
    {
        var chosen = PublicTypes(OtherAssemblies).Where(type => PageOf(NameOf(type)) is not null || ExtendsHosting(type));
        return PublicTypes(UserAssemblies).Concat(chosen).Where(type => !Plumbing.Contains(NameOf(type)));
    }

    private static bool ExtendsHosting(Type type)
    {
        var isInHostingNamespace = !type.Namespace!.StartsWith("Actors", StringComparison.Ordinal);
        return isInHostingNamespace && type.IsDefined(typeof(ExtensionAttribute));
    }

    private static IEnumerable<Type> PublicTypes(string[] assemblies) => assemblies
        .SelectMany(name => Assembly.Load(name).GetExportedTypes())
        .Where(type => !type.Namespace!.StartsWith("OrleansCodeGen", StringComparison.Ordinal))
        .Where(type => !type.IsSubclassOf(typeof(Delegate)))
        .Where(type => !type.IsDefined(typeof(ObsoleteAttribute)));

    private static IEnumerable<MethodInfo> MethodsOf(Type type) => type
        .GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly)
        .Where(method => method.IsPublic || method.IsFamily)
        .Where(method => !method.IsSpecialName)
        .Where(method => !method.IsDefined(typeof(CompilerGeneratedAttribute)))
        .Where(method => !method.IsDefined(typeof(ObsoleteAttribute)))
        .Where(method => method.GetBaseDefinition() == method)
        .Where(method => !CalledByTheLanguage.Contains(method.Name));

    // These topics have several pages, which count as one.
    private static string TopicOf(MarkdownPage page) => Path.GetFileNameWithoutExtension(page.Name) switch
    {
        "lock-options" => "locks",
        "webhooks" => "subscriptions",
        var name when name.Contains("saga", StringComparison.Ordinal) => "sagas",
        var name => name,
    };

    private static string? PageOf(string type) => TypesByPage.FirstOrDefault(page => page.Value.Contains(type)).Key;

    private static string NameOf(Type type) => type.Name.Split('`')[0];
}
