using System.Reflection;
using Actors.Entities;
using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Registers entity classes.</summary>
public static class EntityActorsBuilderExtensions
{
    /// <summary>Registers an entity class. It is validated when the silo starts.</summary>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddEntity&lt;Account&gt;());
    /// </code>
    /// </example>
    public static ActorsBuilder AddEntity<TEntity>(this ActorsBuilder actors)
        where TEntity : class, new()
    {
        ArgumentNullException.ThrowIfNull(actors);
        actors.Services.AddSingleton(new EntityRegistration(typeof(TEntity)));
        return actors;
    }

    /// <summary>
    /// Registers all entity classes of an assembly. They are validated when the silo starts, which fails if there are none.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddEntities(typeof(Account).Assembly));
    /// </code>
    /// </example>
    public static ActorsBuilder AddEntities(this ActorsBuilder actors, Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentNullException.ThrowIfNull(assembly);
        var classes = assembly.GetTypes().Where(IsEntity).ToList();
        foreach (var entity in classes) actors.Services.AddSingleton(new EntityRegistration(entity));
        if (classes.Count == 0) actors.Services.AddSingleton(new EmptyAssembly(assembly, "entity"));
        return actors;
    }

    // A class without the attribute is registered too, so that the silo reports it.
    private static bool IsEntity(Type type) => type.IsDefined(typeof(EntityAttribute), inherit: false)
        || (type is { IsAbstract: false, ContainsGenericParameters: false } && EntityTypeReader.StateOf(type) is not null);
}
