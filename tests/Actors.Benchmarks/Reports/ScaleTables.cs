using System.Globalization;
using System.Text;
using Actors.Benchmarks.Scale;

namespace Actors.Benchmarks.Reports;

/// <summary>The results about scale as Markdown.</summary>
internal static class ScaleTables
{
    private const double Tolerance = 0.2;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    internal static string Of(ScaleModel model) => string.Create(Invariant, $"""
        commit time = {model.CommitAlone * 1e3:0.00} ms + {model.CommitCrowding * 1e6:0.000} µs x queues x additions/s
        rows = a + e^-a, where a = additions/s / queues x {model.Stretch:0.00} x commit time
        PostgreSQL = {model.DatabasePerRow * 1e6:0} µs + {model.DatabasePerCommit * 1e6:0} µs / rows
        silos = {model.SiloPerCall * 1e6:0} µs + {model.SiloPerCommit * 1e6:0} µs / rows
            + {model.SiloPerForward * 1e6:0} µs x forwarded + {model.SiloBase:0.000} s x silos / additions/s
        connections = {model.ConnectionsPerPair:0.0} x silos x databases

        """);

    /// <summary>The measurements, each with the error of the model, and how often it is within the tolerance.</summary>
    internal static string Of(ScaleModel model, IReadOnlyList<Measurement> measured)
    {
        (string Name, Func<Measurement, double> Value, Func<Shape, double> Predict, string Format)[] figures =
        [
            ("rows per commit", one => one.Rows, model.Rows, "0.00"),
            ("PostgreSQL, µs", one => one.DatabaseCpu * 1e6, shape => model.DatabaseCpu(model.Rows(shape)) * 1e6, "0"),
            ("silos, µs", one => one.SiloCpu * 1e6, shape => model.SiloCpu(shape, model.Rows(shape)) * 1e6, "0"),
            ("connections", one => one.Connections, model.Connections, "0"),
        ];
        var text = new StringBuilder()
            .Append("| silos | databases | placed | additions/s | ")
            .AppendJoin(" | ", figures.Select(figure => figure.Name))
            .AppendLine(" | commit | p50 | cores |")
            .AppendLine("|---:|---:|---|---:|---:|---:|---:|---:|---:|---:|---:|");
        foreach (var one in measured)
        {
            var shape = one.Shape;
            var cells = figures.Select(figure => Cell(figure.Value(one), figure.Predict(shape), figure.Format));
            var cores = (one.SiloCpu + one.DatabaseCpu + one.LoadCpu) * shape.Rate;
            text.Append(Invariant, $"| {shape.Silos} | {shape.Databases} | {(shape.IsPlaced ? "yes" : "no")} | {shape.Rate:N0} | ")
                .AppendJoin(" | ", cells)
                .AppendLine(Invariant, $" | {one.CommitTime * 1e3:0.0} ms | {one.Latency * 1e3:0.0} ms | {cores:0.0} |");
        }

        foreach (var figure in figures)
        {
            var errors = measured.Select(one => Math.Abs((figure.Predict(one.Shape) / figure.Value(one)) - 1)).Order().ToList();
            text.Append(Invariant, $"{figure.Name}: {errors.Count(error => error <= Tolerance)} of {errors.Count} within {Tolerance:0 %}; ")
                .AppendLine(Invariant, $"median error {errors[errors.Count / 2]:0 %}, largest {errors[^1]:0 %}");
        }

        return text.ToString();
    }

    internal static string Of(LargeCluster cluster, IEnumerable<Shape> shapes)
    {
        var text = new StringBuilder()
            .AppendLine("| silos | databases | silos' limit | databases' limit | placed: silos' limit | databases' limit | gain |")
            .AppendLine("|---:|---:|---:|---:|---:|---:|---:|");
        foreach (var near in shapes)
        {
            var placed = near with { IsPlaced = true };
            text.Append(Invariant, $"| {near.Silos} | {near.Databases} | {cluster.SiloLimit(near):N0} | {cluster.DatabaseLimit(near):N0} ")
                .Append(Invariant, $"| {cluster.SiloLimit(placed):N0} | {cluster.DatabaseLimit(placed):N0} ")
                .AppendLine(Invariant, $"| {cluster.Gain(near):0.00}x |");
        }

        return text.ToString();
    }

    private static string Cell(double measured, double predicted, string format)
        => string.Create(Invariant, $"{measured.ToString(format, Invariant)} ({(predicted / measured) - 1:+0 %;-0 %;0 %})");
}
