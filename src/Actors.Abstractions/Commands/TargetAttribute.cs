namespace Actors.Commands;

/// <summary>Marks a class whose commands go to one kind of record, such as an entity class.</summary>
/// <param name="kind">The kind. For a grain of your own that implements <see cref="ICommandGrain"/>, its grain type.</param>
[AttributeUsage(AttributeTargets.Class)]
public class TargetAttribute(string kind) : Attribute
{
    /// <summary>The kind of record, such as "entity/stock".</summary>
    public string Kind { get; } = kind;

    /// <summary>The kind of record that the commands of <paramref name="target"/> go to.</summary>
    /// <exception cref="InvalidOperationException">The class has no target attribute.</exception>
    public static string KindOf(Type target)
    {
        ArgumentNullException.ThrowIfNull(target);
        return ((TargetAttribute?)GetCustomAttribute(target, typeof(TargetAttribute)))?.Kind ?? throw new InvalidOperationException(
            $"'{target.Name}' has no [Entity] attribute. Put one on the class, such as [Entity(\"stock\")].");
    }
}
