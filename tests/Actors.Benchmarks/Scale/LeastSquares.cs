namespace Actors.Benchmarks.Scale;

/// <summary>Fits a sum of weighted terms.</summary>
internal static class LeastSquares
{
    private const int Sweeps = 10_000;

    /// <summary>The weights with the least relative errors. They are costs, so none is negative.</summary>
    internal static double[] Fit(IEnumerable<(double[] Terms, double Value)> samples)
    {
        var rows = samples.Select(sample => sample.Terms.Select(term => term / sample.Value).ToArray()).ToList();
        var weights = new double[rows[0].Length];
        for (var sweep = 0; sweep < Sweeps; sweep++)
        {
            for (var i = 0; i < weights.Length; i++)
            {
                var step = rows.Sum(row => row[i] * (1 - Sum(weights, row))) / rows.Sum(row => row[i] * row[i]);
                weights[i] = Math.Max(0, weights[i] + step);
            }
        }

        return weights;
    }

    internal static double Sum(double[] weights, double[] terms) => weights.Zip(terms, (weight, term) => weight * term).Sum();
}
