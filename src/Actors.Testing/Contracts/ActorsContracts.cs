using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Records;
using Actors.Testing.Contracts;

namespace Actors.Testing;

/// <summary>Checks in a test that an application's types can still read what its earlier builds have stored.</summary>
public static class ActorsContracts
{
    /// <summary>
    /// Compares the states, commands, replies, events, and the steps, inputs, results and signals of sagas with a recorded contract. A
    /// change that keeps stored data readable is recorded in the file, unless the environment variable <c>CI</c> is set. Commit the file.
    /// </summary>
    /// <example>
    /// <code>
    /// [Fact]
    /// public void Stored_data_stays_readable() => ActorsContracts.Verify(typeof(Account).Assembly, "contracts.json");
    /// </code>
    /// </example>
    /// <param name="assembly">The assembly with the entities and sagas.</param>
    /// <param name="path">The contract's file, relative to the source file that calls this method.</param>
    /// <param name="sourceFile">The compiler sets it.</param>
    /// <exception cref="ActorsContractException">
    /// A type cannot read what was stored, or the steps of a saga have changed without a new version. The message says what to do. Or the
    /// file is missing or invalid, or outdated in CI. Or a saga class cannot be built, which is reported once.
    /// </exception>
    public static void Verify(Assembly assembly, string path, [CallerFilePath] string sourceFile = "")
        => VerifyAssembly(assembly, path, sourceFile, services: null);

    /// <summary>As the other overload, for saga classes that use their services in the constructor or while they add their steps.</summary>
    /// <param name="assembly">The assembly with the entities and sagas.</param>
    /// <param name="path">The contract's file, relative to the source file that calls this method.</param>
    /// <param name="services">Has what the constructors of the saga classes ask for.</param>
    /// <param name="sourceFile">The compiler sets it.</param>
    /// <inheritdoc cref="Verify(Assembly, string, string)" path="/exception"/>
    public static void Verify(Assembly assembly, string path, IServiceProvider services, [CallerFilePath] string sourceFile = "")
    {
        ArgumentNullException.ThrowIfNull(services);
        VerifyAssembly(assembly, path, sourceFile, services);
    }

    internal static void Verify(IReadOnlyCollection<Type> types, ContractFile file, bool mayRecord, IServiceProvider? services = null)
    {
        var sagas = SagaClasses.Build(types, services);
        var roots = ContractRoots.Find(types, sagas);
        if (roots.Count == 0)
        {
            throw new ActorsContractException("The assembly has no entities, sagas, jobs or events. Pass the one that defines them.");
        }

        var current = ContractWriter.Describe(roots) with { Steps = ContractSteps.Describe(sagas), Unchecked = Gaps(types, sagas) };
        if (file.Read() is not { } recorded)
        {
            if (mayRecord) file.Write(current);
            var missing = mayRecord
                ? $"There was no contract, so nothing was compared. It is now recorded in '{file.Path}'. Commit it, and run the test again."
                : $"The contract '{file.Path}' does not exist. Run this test without the environment variable CI, and commit the file.";
            throw new ActorsContractException(string.Join('\n', ExplainUnbuilt(sagas, recorded: null).Prepend(missing)));
        }

        List<string> problems = [.. ContractSteps.Explain(recorded, sagas), .. new ContractComparison(recorded).Explain(roots)];
        if (problems.Count > 0)
        {
            throw new ActorsContractException(
                $"This build cannot read everything that was stored under '{file.Path}':\n"
                + string.Concat(problems.Select(problem => $"- {problem}\n"))
                + "If no store has such data, delete the file and run the test again to record the current types.");
        }

        if (ContractFile.AreEqual(recorded, current)) return;
        if (!mayRecord)
        {
            throw new ActorsContractException(
                $"The types can read what was stored, but '{file.Path}' lacks their latest changes, so it does not protect those. "
                + "Run this test without the environment variable CI, and commit the file.");
        }

        file.Write(current);
        var unbuilt = ExplainUnbuilt(sagas, recorded);
        if (unbuilt.Count > 0) throw new ActorsContractException(string.Join('\n', unbuilt));
    }

    private static void VerifyAssembly(Assembly assembly, string path, string sourceFile, IServiceProvider? services)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        var ci = Environment.GetEnvironmentVariable("CI");
        var isCi = !string.IsNullOrEmpty(ci) && ci != "0" && !ci.Equals("false", StringComparison.OrdinalIgnoreCase);
        Verify(assembly.GetTypes(), ContractFile.Locate(path, sourceFile), mayRecord: !isCi, services);
    }

    /// <summary>Lists what cannot be checked. The texts quote no exception, because its message can differ between machines.</summary>
    private static SortedDictionary<string, string>? Gaps(IReadOnlyCollection<Type> types, SagaClasses sagas)
    {
        var gaps = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var saga in sagas.Failed.Keys) gaps[saga] = $"Its class cannot be built. {ContractSteps.PassServices}";
        foreach (var owner in ContractRoots.FindHiddenEvents(types))
        {
            gaps[$"events of {TypeNames.Of(owner)}"] = "The code does not show the type of an event. Pass a record to Emit.";
        }

        return gaps.Count == 0 ? null : gaps;
    }

    /// <summary>Reports the saga classes that cannot be built, unless the file lists them already.</summary>
    private static List<string> ExplainUnbuilt(SagaClasses sagas, Contract? recorded) =>
    [
        .. from failed in sagas.Failed
           where recorded?.Unchecked?.ContainsKey(failed.Key) is not true
           select $"The steps, results, signals and events of '{failed.Key}' are not checked. {failed.Value} {ContractSteps.PassServices} "
               + "Or accept that: once the file lists the saga under 'unchecked', the test passes.",
    ];
}

/// <summary>The types do not keep their recorded contract, or it could not be read.</summary>
public sealed class ActorsContractException : Exception
{
    internal ActorsContractException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
