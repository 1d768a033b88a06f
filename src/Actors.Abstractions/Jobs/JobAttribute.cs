using System.Reflection;

namespace Actors.Jobs;

/// <summary>
/// Names the jobs of an input. Without it, they have the name of its type in kebab case. Use it if you rename the type, or if the inputs
/// of two jobs have one name.
/// </summary>
/// <param name="name">1 to 100 characters of a-z, 0-9 and '-', beginning with a letter. No saga may have it.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class JobAttribute(string name) : Attribute
{
    /// <summary>The name, as in <c>/v1/jobs/{name}</c>.</summary>
    public string Name { get; } = name;

    /// <summary>The name of the jobs of an input.</summary>
    internal static string NameOf(Type input) => input.GetCustomAttribute<JobAttribute>()?.Name ?? WireNames.Of(input);
}
