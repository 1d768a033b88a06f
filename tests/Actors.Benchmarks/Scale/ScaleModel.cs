namespace Actors.Benchmarks.Scale;

/// <summary>Predicts rows per commit, processor time and connections from a shape alone. Times are in seconds.</summary>
internal sealed class ScaleModel
{
    private readonly double[] _commitTime;
    private readonly double[] _database;
    private readonly double[] _silo;

    internal ScaleModel(IReadOnlyList<Measurement> samples)
    {
        _commitTime = LeastSquares.Fit(samples.Select(one => (CommitTerms(one.Shape), one.CommitTime)));
        _database = LeastSquares.Fit(samples.Select(one => (DatabaseTerms(one.Rows), one.DatabaseCpu)));
        _silo = LeastSquares.Fit(samples.Select(one => (SiloTerms(one.Shape, one.Rows), one.SiloCpu)));
        ConnectionsPerPair = LeastSquares.Fit(samples.Select(one => (ConnectionTerms(one.Shape), one.Connections)))[0];
        Stretch = Enumerable.Range(100, 100)
            .Select(percent => percent / 100.0)
            .MinBy(stretch => samples.Sum(one => Math.Pow((RowsAt(one.Shape, stretch * one.CommitTime) / one.Rows) - 1, 2)));
    }

    /// <summary>The time of a commit that does not wait for a core.</summary>
    internal double CommitAlone => _commitTime[0];

    /// <summary>What sharing this machine's cores adds to it, for each queue and each addition per second.</summary>
    internal double CommitCrowding => _commitTime[1];

    /// <summary>How much longer a queue takes from one commit to the next than the commit itself.</summary>
    internal double Stretch { get; }

    internal double DatabasePerRow => _database[0];

    internal double DatabasePerCommit => _database[1];

    internal double SiloPerCall => _silo[0];

    internal double SiloPerCommit => _silo[1];

    internal double SiloPerForward => _silo[2];

    /// <summary>The cores that a silo with calls uses however many they are.</summary>
    internal double SiloBase => _silo[3];

    internal double ConnectionsPerPair { get; }

    /// <summary>
    /// A queue sends what arrived during its last commit, or else the next single row. With random arrivals, nothing arrives with the
    /// probability e^-arrivals.
    /// </summary>
    internal static double RowsAt(Shape shape, double period)
    {
        var arrivals = shape.Rate / shape.Queues * period;
        return arrivals + Math.Exp(-arrivals);
    }

    internal double Rows(Shape shape) => RowsAt(shape, Stretch * LeastSquares.Sum(_commitTime, CommitTerms(shape)));

    internal double DatabaseCpu(double rows) => LeastSquares.Sum(_database, DatabaseTerms(rows));

    internal double SiloCpu(Shape shape, double rows) => LeastSquares.Sum(_silo, SiloTerms(shape, rows));

    internal double Connections(Shape shape) => ConnectionsPerPair * shape.Silos * shape.Databases;

    private static double[] CommitTerms(Shape shape) => [1, shape.Queues * shape.Rate];

    private static double[] ConnectionTerms(Shape shape) => [shape.Silos * shape.Databases];

    private static double[] DatabaseTerms(double rows) => [1, 1 / rows];

    private static double[] SiloTerms(Shape shape, double rows) => [1, 1 / rows, shape.Forwarded, shape.Silos / shape.Rate];
}
