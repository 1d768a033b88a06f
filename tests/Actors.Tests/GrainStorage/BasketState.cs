namespace Actors.Tests.GrainStorage;

/// <summary>A grain's state with every kind of member that Orleans' own providers keep.</summary>
public sealed class BasketState
{
#pragma warning disable CA1051, SA1401 // A public field is what is tested.
    public string? Field;
#pragma warning restore CA1051, SA1401

    public (int Number, string Text) Pair { get; set; }

    public IList<string> Things { get; } = [];

    public IShape? Interface { get; set; }

    public Shape? Abstract { get; set; }

    public object? Anything { get; set; }

    public Food? Food { get; set; }

    public IAlarmGrain? Grain { get; set; }

    internal static BasketState Full(IGrainFactory grains) => new()
    {
        Field = "field",
        Pair = (1, "one"),
        Things = { "get-only" },
        Interface = new Circle { Radius = 2 },
        Abstract = new Circle { Radius = 3 },
        Anything = new Circle { Radius = 4 },
        Food = new Cake { Taste = "sweet" },
        Grain = grains.GetGrain<IAlarmGrain>("apple"),
    };
}

public interface IShape;

public abstract class Shape : IShape;

public sealed class Circle : Shape
{
    public double Radius { get; set; }
}

public class Food;

public sealed class Cake : Food
{
    public string? Taste { get; set; }
}

public sealed class Counted
{
    public int Number { get; set; }
}

/// <summary>Nobody has told Orleans that this may be made of what is stored.</summary>
public sealed class NotAllowed
{
    public int Number { get; set; }
}
