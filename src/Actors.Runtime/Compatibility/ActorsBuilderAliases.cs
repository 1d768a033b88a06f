using System.ComponentModel;
using System.Reflection;

namespace Orleans.Hosting;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ActorsBuilderAliases
{
    [Obsolete("Call AddSagas once for each assembly."), EditorBrowsable(EditorBrowsableState.Never)]
    public static ActorsBuilder AddSagas(this ActorsBuilder actors, params Assembly[] assemblies)
    {
        ArgumentNullException.ThrowIfNull(assemblies);

        // The current method refuses an assembly without definitions.
        var withSagas = assemblies.Where(assembly => assembly.GetTypes().Any(SagaActorsBuilderExtensions.IsDefinition));
        foreach (var assembly in withSagas) actors.AddSagas(assembly);
        return actors;
    }
}
