using System.Reflection;
using Actors.Hosting;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Registers saga definitions.</summary>
public static class SagaActorsBuilderExtensions
{
    /// <summary>
    /// Registers all saga classes of an assembly. They are validated when the silo starts, which fails if there are none.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddEntities(typeof(Account).Assembly).AddSagas(typeof(Transfer).Assembly));
    /// </code>
    /// </example>
    public static ActorsBuilder AddSagas(this ActorsBuilder actors, Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentNullException.ThrowIfNull(assembly);
        var classes = assembly.GetTypes().Where(IsDefinition).ToList();
        foreach (var type in classes) Add(actors, type);
        if (classes.Count == 0) actors.Services.AddSingleton(new EmptyAssembly(assembly, "saga"));
        return actors;
    }

    /// <summary>
    /// Registers a definition. It is created and validated when the silo starts. Its constructor can ask for services that are not scoped.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddEntity&lt;Account&gt;().AddSaga&lt;Transfer&gt;());
    /// </code>
    /// </example>
    public static ActorsBuilder AddSaga<TDefinition>(this ActorsBuilder actors)
        where TDefinition : SagaDefinition
    {
        ArgumentNullException.ThrowIfNull(actors);
        Add(actors, typeof(TDefinition));
        return actors;
    }

    // A class without the attribute is registered too, so that the silo reports it.
    internal static bool IsDefinition(Type type)
        => type is { IsAbstract: false, ContainsGenericParameters: false } && typeof(SagaDefinition).IsAssignableFrom(type);

    private static void Add(ActorsBuilder actors, Type type) => actors.Services.AddSingleton(new SagaDefinitionType(type));
}
