using System.Reflection;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Testing.Contracts;

/// <summary>Builds an application's saga classes without a silo. Only that shows their steps, and the types that those store.</summary>
internal sealed class SagaClasses
{
    private readonly List<(string Saga, SagaBlueprint Blueprint)> _built = [];
    private readonly SortedDictionary<string, string> _failed = new(StringComparer.Ordinal);

    private SagaClasses()
    {
    }

    /// <summary>The classes that were built, each with its name in the contract.</summary>
    internal IReadOnlyList<(string Saga, SagaBlueprint Blueprint)> Built => _built;

    /// <summary>Why the others could not be built, by their names in the contract.</summary>
    internal IReadOnlyDictionary<string, string> Failed => _failed;

    /// <param name="types">The application's types.</param>
    /// <param name="services">What the constructors need. Null: they get options with default values, and null for most services.</param>
    internal static SagaClasses Build(IEnumerable<Type> types, IServiceProvider? services)
    {
        using var standIns = new ServiceCollection()
            .AddOptions()
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddSingleton<IConfiguration>(_ => new ConfigurationManager())
            .BuildServiceProvider();
        var classes = new SagaClasses();
        foreach (var type in types.Where(IsSaga).OrderBy(type => type.FullName, StringComparer.Ordinal))
        {
            classes.Add(type, () => services is null ? CreateWith(standIns, type) : new SagaActivator(services, []).Create(type));
        }

        return classes;
    }

    private static bool IsSaga(Type type)
        => !type.IsAbstract && type.IsAssignableTo(typeof(SagaDefinition)) && type.IsDefined(typeof(SagaAttribute));

    /// <summary>Services belong in the lambdas, which do not run here. So most classes can be built without them.</summary>
    private static SagaDefinition CreateWith(ServiceProvider standIns, Type type)
    {
        var constructor = SagaActivator.ConstructorOf(type);
        return (SagaDefinition)constructor.Invoke([.. constructor.GetParameters().Select(StandInFor)]);

        object? StandInFor(ParameterInfo parameter)
            => standIns.GetService(parameter.ParameterType) ?? (parameter.HasDefaultValue ? parameter.DefaultValue : null);
    }

    private void Add(Type type, Func<SagaDefinition> create)
    {
        var saga = ContractRoots.SagaOf(type)!;
        try
        {
            _built.Add((saga, create().ToBlueprint()));
        }
        catch (Exception exception)
        {
            var cause = exception is TargetInvocationException { InnerException: { } inner } ? inner : exception;
            _failed[saga] = $"{TypeNames.Of(type)} cannot be built. {cause.GetType().Name}: {cause.Message}";
        }
    }
}
