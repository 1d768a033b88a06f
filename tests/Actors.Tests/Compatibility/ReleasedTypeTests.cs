using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Commands;
using Actors.Tests.Support;

namespace Actors.Tests.Compatibility;

/// <summary>
/// The build compares signatures with <c>PublicAPI.Shipped.txt</c>. These tests cover the breaks that a list of signatures does not show.
/// </summary>
public sealed class ReleasedTypeTests
{
    private const string TypesFile = "types.txt";

    // Several names of 0.1.0 mean something else since 0.2.0: see src/Upgrades/programs-of-0.1.md.
    public static TheoryData<string> Releases => Recordings.Since("0.2.0");

    [Theory]
    [MemberData(nameof(Releases))]
    public void Every_released_type_keeps_its_shape(string release) => Recordings.AssertKept(release, TypesFile, Describe());

    [Fact]
    public void No_released_member_is_declared_as_removed()
    {
        var lines = Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
            .SelectMany(folder => Directory.GetFiles(folder, "PublicAPI.*.txt"))
            .SelectMany(File.ReadLines)
            .ToList();
        Assert.NotEmpty(lines);
        Assert.DoesNotContain(lines, line => line.StartsWith("*REMOVED*", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Record")]
    public void The_recording_has_what_signatures_do_not_show()
    {
        var types = Describe();
        Assert.Contains("Actors.Locks.LockHandle is System.IAsyncDisposable", types);
        Assert.Contains("Actors.Commands.ICommandGrain demands [ExecuteAsync]", types);
        Recordings.Write(TypesFile, types);
    }

    private static List<string> Describe() =>
    [
        .. Recordings.Libraries.SelectMany(library => library.GetExportedTypes())
            .Where(type => !type.IsEnum && !type.IsSpecialName)
            .Where(type => type.Namespace?.StartsWith("OrleansCodeGen", StringComparison.Ordinal) != true)
            .SelectMany(Describe),
    ];

    private static IEnumerable<string> Describe(Type type)
    {
        if (type is { IsClass: true, IsSealed: false }) yield return $"{type} can be inherited";
        foreach (var contract in type.GetInterfaces().Where(contract => contract.IsVisible)) yield return $"{type} is {contract}";
        for (var parent = type.BaseType; parent?.BaseType is not null; parent = parent.BaseType) yield return $"{type} is {parent}";

        // A further member that programs must implement or set changes this line. Only silos implement the other grain interfaces.
        var isCalledOnly = type.IsAssignableTo(typeof(IGrain)) && type != typeof(ICommandGrain);
        if (!isCalledOnly) yield return $"{type} demands [{string.Join(", ", FindDemands(type).Order(StringComparer.Ordinal))}]";
    }

    private static IEnumerable<string> FindDemands(Type type)
        => from owner in type.IsInterface ? type.GetInterfaces().Append(type) : [type]
           from member in owner.GetMembers(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
           where IsDemanded(member)
           select member.Name;

    private static bool IsDemanded(MemberInfo member) => member switch
    {
        MethodInfo method => method is { IsAbstract: true, IsAssembly: false },
        PropertyInfo or FieldInfo => member.IsDefined(typeof(RequiredMemberAttribute)),
        _ => false,
    };
}
