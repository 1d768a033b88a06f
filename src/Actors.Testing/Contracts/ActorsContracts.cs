using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Testing.Contracts;

namespace Actors.Testing;

/// <summary>Checks in a test that an application's types can still read what its earlier builds have stored.</summary>
public static class ActorsContracts
{
    /// <summary>
    /// Compares the states, commands, replies, events, and the inputs and results of sagas with a recorded contract. A change that keeps
    /// stored data readable is recorded in the file, unless the environment variable <c>CI</c> is set. Commit the file.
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
    /// A type cannot read what was stored, and the message says what to declare. Or the file is missing or invalid, or outdated in CI.
    /// </exception>
    public static void Verify(Assembly assembly, string path, [CallerFilePath] string sourceFile = "")
    {
        ArgumentNullException.ThrowIfNull(assembly);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        var ci = Environment.GetEnvironmentVariable("CI");
        var isCi = !string.IsNullOrEmpty(ci) && ci != "0" && !ci.Equals("false", StringComparison.OrdinalIgnoreCase);
        Verify(assembly.GetTypes(), ContractFile.Locate(path, sourceFile), mayRecord: !isCi);
    }

    internal static void Verify(IReadOnlyCollection<Type> types, ContractFile file, bool mayRecord)
    {
        var roots = ContractRoots.Find(types);
        if (roots.Count == 0)
        {
            throw new ActorsContractException("The assembly has no entities, sagas or events. Pass the one that defines them.");
        }

        var current = ContractWriter.Describe(roots);
        if (file.Read() is not { } recorded)
        {
            if (mayRecord) file.Write(current);
            throw new ActorsContractException(mayRecord
                ? $"There was no contract, so nothing was compared. It is now recorded in '{file.Path}'. Commit it, and run the test again."
                : $"The contract '{file.Path}' does not exist. Run this test without the environment variable CI, and commit the file.");
        }

        var problems = new ContractComparison(recorded).Explain(roots);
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
    }
}

/// <summary>The types do not keep their recorded contract, or it could not be read.</summary>
public sealed class ActorsContractException : Exception
{
    internal ActorsContractException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}
