using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Model;

/// <summary>A few histories of the model. README.md says how to run more.</summary>
public sealed class ProductModelTests(SharedPostgres postgres)
{
    [Theory]
    [InlineData(1, 1, false)]
    [SecondTierData(2, 6, false)]
    [SecondTierData(8, 2, true)]
    public async Task All_features_keep_their_promises_together(int firstSeed, int count, bool usesPostgres)
    {
        var model = new ProductModel(usesPostgres ? postgres : null);
        foreach (var seed in Enumerable.Range(firstSeed, Effort.Times(count)))
        {
            var violations = await model.RunAsync(ProductModel.HistoryOf(seed));
            if (violations is [var first, ..]) Assert.Fail(await model.ExplainAsync(seed, first));
        }
    }
}
