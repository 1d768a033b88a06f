using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.InteropServices;
using Actors.Tests.Support;
using HarmonyLib;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Internal;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestPipelineStartup(typeof(Actors.OrleansStartup))]

namespace Actors;

/// <summary>
/// Orleans expects one silo in a process, and a suite starts hundreds. This removes the costs of each start for which Orleans has no
/// setting. The programs that tests start, and the fault tests, run Orleans as it is.
/// </summary>
internal sealed class OrleansStartup : ITestPipelineStartup
{
    // By the number of loaded assemblies, because a further one can have grains.
    private static readonly ConcurrentDictionary<int, Assembly[]> Parts = [];
    private static readonly ConcurrentDictionary<Type, ObjectFactory> GrainFactories = [];

    // Unlike the entry point, this does not run in the process that only watches for hangs.
    public ValueTask StartAsync(IMessageSink diagnosticMessageSink)
    {
        Shorten();
        return ValueTask.CompletedTask;
    }

    public ValueTask StopAsync() => ValueTask.CompletedTask;

    private static void Shorten()
    {
        // Harmony rewrites machine code, so it is used only where the suites are known to pass with it.
        if (!OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture != Architecture.X64)
        {
            HeapBallast.Add();
            return;
        }

        var harmony = new Harmony(nameof(OrleansStartup));
        var catalog = typeof(Silo).Assembly.GetType("Orleans.Runtime.Catalog", throwOnError: true)!;
        harmony.Patch(catalog.GetConstructors().Single(), transpiler: new HarmonyMethod(SkipCollection));
        harmony.Patch(
            MethodOf(ServiceCollectionExtensions.AddSerializer),
            postfix: new HarmonyMethod(SharedTypeConverters.AddTo),
            transpiler: new HarmonyMethod(RememberParts));
        harmony.Patch(typeof(DefaultGrainActivator).GetConstructors().Single(), transpiler: new HarmonyMethod(RememberFactories));
    }

    // A full garbage collection stops all tests, and empties the caches of reflection.
    private static IEnumerable<CodeInstruction> SkipCollection(IEnumerable<CodeInstruction> instructions)
        => instructions.MethodReplacer(MethodOf(GC.GetTotalMemory), MethodOf(GetMemoryWithoutCollection));

    private static IEnumerable<CodeInstruction> RememberParts(IEnumerable<CodeInstruction> instructions)
        => instructions.MethodReplacer(MethodOf(ReferencedAssemblyProvider.GetRelevantAssemblies), MethodOf(GetParts));

    // Each silo would compile the constructor of each grain class.
    private static IEnumerable<CodeInstruction> RememberFactories(IEnumerable<CodeInstruction> instructions)
        => instructions.MethodReplacer(MethodOf((Func<Type, Type[], ObjectFactory>)ActivatorUtilities.CreateFactory), MethodOf(GetFactory));

    private static ObjectFactory GetFactory(Type grain, Type[] arguments)
        => GrainFactories.GetOrAdd(grain, ActivatorUtilities.CreateFactory, arguments);

    private static long GetMemoryWithoutCollection(bool _) => GC.GetTotalMemory(forceFullCollection: false);

    private static IEnumerable<Assembly> GetParts()
        => Parts.GetOrAdd(AppDomain.CurrentDomain.GetAssemblies().Length, _ => [.. ReferencedAssemblyProvider.GetRelevantAssemblies()]);

    private static MethodInfo MethodOf(Delegate function) => function.Method;
}
