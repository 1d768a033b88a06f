namespace Actors.Benchmarks.Scale;

/// <summary>The model's costs, applied to silos and databases on machines of their own. Nothing here is measured.</summary>
internal sealed class LargeCluster(ScaleModel model)
{
    /// <summary>The cores of each silo and each database.</summary>
    internal const int Cores = 8;

    /// <summary>The longest acceptable time from one commit of a queue to the next, in seconds. Longer ones are fuller.</summary>
    internal const double Period = 0.01;

    /// <summary>The additions per second at which the silos' cores are full.</summary>
    internal double SiloLimit(Shape shape) => Limit(shape, shape.Silos, model.SiloCpu);

    /// <summary>The additions per second at which the databases' cores are full.</summary>
    internal double DatabaseLimit(Shape shape) => Limit(shape, shape.Databases, (_, rows) => model.DatabaseCpu(rows));

    internal double Capacity(Shape shape) => Math.Min(SiloLimit(shape), DatabaseLimit(shape));

    /// <summary>The capacity with placement by database, over that without.</summary>
    internal double Gain(Shape shape) => Capacity(shape with { IsPlaced = true }) / Capacity(shape with { IsPlaced = false });

    private static double Limit(Shape shape, int machines, Func<Shape, double, double> cost)
    {
        var (low, high) = (1.0, 1e10);
        while (high > low * 1.0001)
        {
            var load = shape with { Rate = Math.Sqrt(low * high) };
            if (load.Rate * cost(load, ScaleModel.RowsAt(load, Period)) <= machines * Cores) low = load.Rate;
            else high = load.Rate;
        }

        return low;
    }
}
