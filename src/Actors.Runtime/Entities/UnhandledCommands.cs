using System.Reflection;
using System.Runtime.CompilerServices;
using Actors.Commands;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// Finds commands that their entity class does not handle. A saga that sends such a command would wait for a build that does.
/// </summary>
internal static class UnhandledCommands
{
    // A test suite starts many hosts, and its assembly has thousands of types.
    private static readonly ConditionalWeakTable<Assembly, Type[]> Commands = [];

    /// <summary>Returns one sentence for each such command in the assemblies of the entity classes.</summary>
    internal static IEnumerable<string> Explain(IReadOnlyCollection<Type> entities)
        => from assembly in entities.Select(entity => entity.Assembly).Distinct()
           from command in Commands.GetValue(assembly, FindCommands)
           from needed in HandlersOf(command)
           where entities.Contains(needed.Entity) && !needed.Handler.IsAssignableFrom(needed.Entity)
           select $"The entity class {TypeNames.Full(needed.Entity)} does not handle its command {TypeNames.Of(command)}. "
               + $"Implement {TypeNames.Of(needed.Handler)}, or remove the record.";

    private static Type[] FindCommands(Assembly assembly) => TypesOf(assembly)
        .Where(type => !type.IsAbstract && !type.ContainsGenericParameters)
        .Where(type => HandlersOf(type).Any())
        .ToArray();

    private static IEnumerable<(Type Entity, Type Handler)> HandlersOf(Type command)
    {
        var replying = ArgumentsOf(command, typeof(ICommand<,>)).ToList();
        if (replying.Count > 0) return replying.Select(pair => (pair[0], typeof(IHandle<,>).MakeGenericType(command, pair[1])));

        // A record that is not sealed may only be the base of commands.
        if (!command.IsSealed) return [];
        return ArgumentsOf(command, typeof(ICommand<>)).Select(single => (single[0], typeof(IHandle<>).MakeGenericType(command)));
    }

    private static IEnumerable<Type[]> ArgumentsOf(Type command, Type marker) => command.GetInterfaces()
        .Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == marker)
        .Select(face => face.GetGenericArguments());

    private static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException exception)
        {
            // Some types need an assembly that is not installed. They cannot be used, so they are no commands either.
            return exception.Types.OfType<Type>();
        }
    }
}
